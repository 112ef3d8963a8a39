# shellcheck shell=sh disable=SC2010,SC3028
# Each command checks, through a volume that two containers share, that it was started when the rules allow.
# shellcheck source=/dev/null
. /usr/lib/sdk.sh
name=${0##*/} template=${0%/*}
mark=/shared/running/$name.$(hostname).$$.$RANDOM
others() { ls /shared/running | grep -vxF "${mark##*/}" | grep -cE "$1"; }
page() { timeout 1 wget -q -O /dev/null "http://$1:8080/page" 2>/dev/null; }
recovers() { for _ in $(seq 30); do page web && return; sleep 0.5; done; false; }
work() { for _ in $(seq "$1"); do echo "$name" >>/shared/log; sleep 0.5; done; }
touch "$mark"
trap 'rm "$mark"' EXIT
echo "${template##*/}" >>/shared/templates
always "commands start after setup_complete" [ -e /shared/setup ]
always "a run uses one template" [ "$(sort -u /shared/templates | wc -l)" = 1 ]
case ${template##*/}/$name in
main/first_*) always "first runs once, before all others" [ "$(wc -l </shared/templates)" = 1 ] ;;
main/*) always "first has ended" [ -e /shared/first ] ;;
esac
always "nothing starts after a final command" [ ! -e /shared/final ]
case $name in *_driver_*) touch /shared/driven ;; esac
