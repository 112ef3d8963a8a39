#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# forms.sh PROGRAM: less common forms of a Compose project, from the file to the running services.
set -eu
# shellcheck source=tests/compose/common.sh
. "$(dirname "$0")/common.sh"
image app app:1
echo 'scenario "up" { seeds = 1, run = function(c) c:compose() sleep(1) end }' >up.lua

test_case "a project's files are inputs, but its folder may hold reports"
mkdir project
cd project
echo 'A=1' >settings
echo '{"a": 1}' >data.json
echo 'services: {a: {image: "app:1", command: [sleep, "100"], env_file: settings, volumes: [".:/app:ro"]}}' >compose.yaml
set -- run ../up.lua --compose compose.yaml --images ../images
for file in compose.yaml settings data.json ../images/app.tar; do
    cp "$file" ../before
    ends_saying 2 'choose another name' "$@" --json "$file"
    cmp -s ../before "$file" || abort "$file changed"
done
for _ in first second; do
    ends 0 "$@" --json report.json --html report.html --junit report.xml --db results.db
done
cd ..
finish
