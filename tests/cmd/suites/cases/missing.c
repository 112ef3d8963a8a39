/* SPDX-License-Identifier: Apache-2.0 */
/* "aio" writes through POSIX AIO. "path" makes a folder whose path has 300 bytes. Both work on Linux. */
#include <aio.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

int main(int count, char **words)
{
    if (strcmp(words[count - 1], "aio") == 0) {
        struct aiocb request = {.aio_fildes = fileno(tmpfile()), .aio_buf = "entry", .aio_nbytes = 5};
        aio_write(&request);
        aio_suspend(&(const struct aiocb *){&request}, 1, NULL);
        return aio_return(&request) != 5;
    }
    char path[400] = "data-XXXXXX";
    for (mkdtemp(path); strlen(path) < 300;) {
        if (mkdir(strcat(path, "/partition-0000000001"), 0700) != 0)
            return 1;
    }
}
