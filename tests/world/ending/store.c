/* A store in memory. The line "KEY" reads, and "KEY VALUE" writes.
 * A write waits for one fsync, so that a slow disk delays it. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <arpa/inet.h>
#include <assert.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { KEYS_MAX = 4096, TEXT_BYTES = 80 };

static char *value_of(const char key[TEXT_BYTES])
{
    static char keys[KEYS_MAX][TEXT_BYTES];
    static char values[KEYS_MAX][TEXT_BYTES];
    int slot = 0;
    while (keys[slot][0] != '\0' && strcmp(keys[slot], key) != 0) {
        slot++;
        assert(slot < KEYS_MAX);
    }

    memcpy(keys[slot], key, TEXT_BYTES);
    return values[slot];
}

static void serve(FILE *client, int journal)
{
    char line[2 * TEXT_BYTES];
    char key[TEXT_BYTES] = "";
    if (!fgets(line, sizeof line, client) || sscanf(line, "%79s", key) != 1) {
        return;
    }

    char *value = value_of(key);
    if (sscanf(line, "%*s %79s", value) == 1) {
        (void)dprintf(journal, "%s", line);
        (void)fsync(journal);
    }
    (void)dprintf(fileno(client), "%s\n", value);
}

int main(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    int journal = open("journal", O_WRONLY | O_CREAT, 0600);
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 64) != 0) {
        return 1;
    }

    for (FILE *client; (client = fdopen(accept(listener, NULL, NULL), "r"));) {
        serve(client, journal);
        (void)fclose(client);
    }
    return 1;
}
