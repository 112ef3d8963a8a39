# shellcheck shell=sh
# shellcheck source=/dev/null
. /usr/lib/sdk.sh
# ask ARGUMENT…: prints a number, or fails.
ask() { reply=$(timeout 1 redis-cli -h store -p 7000 "$@" 2>/dev/null) && [ "$reply" -ge 0 ] 2>/dev/null && echo "$reply"; }
total() { ask incrby total 0; }
