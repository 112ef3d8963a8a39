# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh disable=SC2154 # The including test sets cc and root.
# Builds the fixed program of tests/servers/server, with a driver, an image and a Compose file for it.
"$cc" -c -o fixed.o "$root/tests/servers/server/fixed_program.S"
objcopy -O binary -j .text fixed.o fixed
chmod +x fixed

cat >driver.lua <<'END'
return { name = "fixed", programs = { "./fixed" }, guarantees = {}, ready = 80,
  start = function() return { "fixed" } end, get = function() end, put = function() return true end }
END

mkdir -p image/data image/tmp
cp fixed image
python3 "$root/scenarios/compose/make_image.py" fixed.tar fixed:1 --packages '' --add image
printf 'services:\n  a: {image: "fixed:1", command: [/fixed]}\n  b: {image: "fixed:1", command: [/fixed]}\n' >compose.yaml
