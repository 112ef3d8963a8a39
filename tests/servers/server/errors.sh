#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# errors.sh PROGRAM CC: wrong input exits with 2, an untrustworthy run with 3, a crash with 1.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"

write_case 'c:await_leader { within = 1 }'
gives 2 'expected etcd' run case.lua --server nonsense
gives 2 'without --server' run case.lua --server-binary "$etcd"
gives 2 'faultline server --get etcd' run case.lua --server etcd --server-binary ./missing
printf '#!/bin/sh\n' >script
chmod +x script
gives 2 'ELF' run case.lua --server etcd --server-binary ./script
on_etcd 2 'one system under test' run case.lua --core x.so
on_etcd 2 'two binaries' run case.lua --server-binary "$etcd"
on_etcd 2 'unclosed quote' run case.lua --server-args "'"
on_etcd 2 'not defined: -nonsense' run case.lua --server-args --nonsense

# impostor STATUS PATTERN STATEMENTS: a C program in etcd's place.
impostor() {
    printf '#include <stdio.h>\n#include <stdlib.h>\n#include <sys/syscall.h>\n#include <unistd.h>
        int main(int argc, char **argv) { if (argc > 2) { %s } return 0; }\n' "$3" | "$cc" -x c -o impostor -
    gives "$1" "$2" run case.lua --server etcd --server-binary ./impostor
}
cc=$2
impostor 1 'm1 exited unexpectedly: panic: broken' 'fputs("panic: broken\nmain.go:7\n", stderr); return 2;'
has 'log: main.go:7'
impostor 1 'exit status 0' ''
impostor 1 'signal 6' 'abort();'
impostor 3 'unsupported system call (msgget)' 'if (syscall(SYS_msgget, 1, 0) < 0) abort();'
if grep -q rdrand /proc/cpuinfo; then
    impostor 3 'diverged' 'long r; __asm__ volatile("rdrand %0" : "=r"(r)); printf("%ld\n", r);'
fi
write_case 'sleep(1)'
impostor 3 'ever became ready' 'for (;;) sleep(1);'
write_case 'sleep(10)'
impostor 3 'm1: .*\(spin\|loop\)' 'for (;;) {}' # linux/endless.sh has a loop that counts.

# A version that the driver does not know.
printf '#include <stdio.h>\nint main(int argc, char **argv) { puts(argc > 2 ? "flag provided but not defined: -name"
    : "etcd Version: 3.9.0"); return 2; }\n' | "$cc" -x c -o newer -
gives 3 'etcd 3.9.0 is newer than the driver.*not defined: -name' run case.lua --server etcd --server-binary ./newer

write_case 'c[1]:crash() c[1]:restart { binary = "/bin/sh" }'
on_etcd 2 'case.lua:1: binary: found "/bin/sh"' run case.lua
write_case 'at("syscall fdatasink", print)'
on_etcd 2 'fdatasink' run case.lua
write_case '' 'members = 17'
on_etcd 2 'more than 16' run case.lua
write_case '' 'async_storage = true'
on_etcd 0 'cluster.async_storage' list case.lua
write_case 'at("apply Put", print)'
on_etcd 0 'injection point "apply Put"' list case.lua
write_case 'sleep(10) c[1]:stall(1)'
on_etcd 0 'applies, unless a later step' list case.lua

# Faultline must link on other architectures too. A header of sim/servers/linux is public if another folder includes it.
cat "$root/sim/servers/linux/other_architecture.c" "$root/sim/servers/linux/inspect/other_architecture.c" >stand-ins.c
grep -rhoE --include='*.[ch]' --exclude-dir=linux 'sim/servers/linux/[a-z_/]+\.h' "$root/sim" | sort -u | while read -r header; do
    grep -o 'linux_[a-z_]*(' "$root/$header"
done >public-functions
has 'linux_lock_site_hold(' public-functions
while read -r name; do
    has "$name" stand-ins.c
done <public-functions
finish
