/* Makes the requests of libraries that are newer than Linux 6.1, so that the test needs none of them. Prints the
 * results, and fails. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

int main(void)
{
    enum { FIRST_LATER_CALL = 451, LATER_CALL_COUNT = 20, DUPFD_QUERY = 1027 };
    const unsigned long tcgets2 = 0x802c542a;
    char termios2[44];
    struct stat descriptors = {.st_size = -1};
    int report = open("/dev/antithesis/sdk.jsonl", O_WRONLY | O_APPEND);
    int missing_count = 0;
    for (long call = FIRST_LATER_CALL; call < FIRST_LATER_CALL + LATER_CALL_COUNT; call++) {
        missing_count += syscall(call, -1, 0, 0, 0) < 0 && errno == ENOSYS;
    }
    (void)stat("/proc/self/fd", &descriptors);
    (void)printf("report %ld, output %ld, missing %d, query %d, size %ld\n",
                 syscall(SYS_ioctl, report, tcgets2, termios2), syscall(SYS_ioctl, 1, tcgets2, termios2),
                 missing_count, fcntl(1, DUPFD_QUERY, 1), (long)descriptors.st_size);
    return 1;
}
