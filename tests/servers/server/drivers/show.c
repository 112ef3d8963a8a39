/* Without arguments, an idle server on port 80. Otherwise prints what it sees of its machine: for
 * "$NAME" a variable, for "." the working directory, and for a path the first line of that file. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static const char *value_of(const char *word)
{
    static char text[256];
    if (word[0] == '$' || strcmp(word, ".") == 0) {
        return word[0] == '$' ? getenv(word + 1) : getcwd(text, sizeof text);
    }
    FILE *file = fopen(word, "r");
    if (!file) {
        return NULL;
    }
    text[fgets(text, sizeof text, file) ? strcspn(text, "\n") : 0] = '\0';
    (void)fclose(file);
    return text;
}

int main(int argc, char **argv)
{
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(80)};
    for (int i = 1; i < argc; i++) {
        const char *value = value_of(argv[i]);
        printf("%s%s", i > 1 ? " " : "", value ? value : "none");
    }
    int listener = argc > 1 ? -1 : socket(AF_INET, SOCK_STREAM, 0);
    if (listener >= 0 && bind(listener, (const struct sockaddr *)&address, sizeof address) == 0 &&
        listen(listener, 8) == 0) {
        pause();
    }
    return 0;
}
