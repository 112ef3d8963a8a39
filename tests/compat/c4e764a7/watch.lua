-- watch.lua
client_check { "watch.sh", watches = "/config", shows = '^"Value" : (.*)', within = 2*min }
