/* Gives a prefix to each file that a program opens in its working folder. Link with the linker's --wrap for each call. */
/* SPDX-License-Identifier: Apache-2.0 */
#include <stdio.h>

enum { NAME_BYTES = 512 };

#define WRAP(name, ...)                                                                                      \
    int real_##name(__VA_ARGS__) __asm__("__real_" #name);                                                   \
    int wrap_##name(__VA_ARGS__) __asm__("__wrap_" #name);                                                   \
    int wrap_##name(__VA_ARGS__)

static const char *other_name(const char *path, char room[NAME_BYTES])
{
    if (path[0] == '/' || path[0] == '.') {
        return path;
    }
    (void)snprintf(room, NAME_BYTES, "other-%s", path);
    return room;
}

WRAP(open, const char *path, int flags, int mode)
{
    char room[NAME_BYTES];
    return real_open(other_name(path, room), flags, mode);
}

WRAP(rename, const char *from, const char *to)
{
    char rooms[2][NAME_BYTES];
    return real_rename(other_name(from, rooms[0]), other_name(to, rooms[1]));
}

WRAP(access, const char *path, int mode)
{
    char room[NAME_BYTES];
    return real_access(other_name(path, room), mode);
}

WRAP(unlink, const char *path)
{
    char room[NAME_BYTES];
    return real_unlink(other_name(path, room));
}
