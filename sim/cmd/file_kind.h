/* Recognises an operator's files by their content, since few of them have a usual name. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_FILE_KIND_H
#define SIM_CMD_FILE_KIND_H

enum cmd_file_kind {
    CMD_FILE_LUA, /* Also a file that cannot be read, which its reader then reports. */
    CMD_FILE_METRICS,
    CMD_FILE_SNAPSHOT,
    CMD_FILE_CONFIGURATION /* Anything else, so that the reader of etcd's settings has the last word. */
};

enum cmd_file_kind cmd_file_kind_of(const char *path);

#endif
