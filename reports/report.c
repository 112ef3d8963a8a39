/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/report.h"

#include "sim/base/file_guard.h"

#include <errno.h>

/* `write` NULL: the page, which may compare. */
static bool write_file(const char *path, void (*write)(const struct campaign *campaign, FILE *out),
                       const struct campaign *campaign, const struct report_files *files)
{
    FILE *out = sim_guard_open(path, "w");
    if (!out) {
        return false;
    }
    if (write) {
        write(campaign, out);
    } else {
        report_html_page(campaign, files, out);
    }
    bool is_good = ferror(out) == 0;
    return fclose(out) == 0 && is_good;
}

const char *report_check(const struct report_files *files)
{
    const char *const all[] = {files->json, files->html, files->junit};
    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++) {
        FILE *file = all[i] ? fopen(all[i], "ab") : NULL; /* What stands there stays. */
        if (all[i] && (!file || fclose(file) != 0)) {
            return all[i];
        }
    }
    return NULL;
}

uint32_t report_write(const struct report_files *files, const struct campaign *campaign,
                      const char *failed[REPORT_FILES_MAX])
{
    const struct {
        const char *path;
        void (*write)(const struct campaign *campaign, FILE *out);
    } all[REPORT_FILES_MAX] = {{files->json, report_json}, {files->html, NULL}, {files->junit, report_junit}};
    uint32_t count = 0;
    int error = 0;
    if (files->tap) {
        report_tap(campaign, stdout);
    }
    for (size_t i = 0; i < REPORT_FILES_MAX; i++) {
        if (all[i].path && !write_file(all[i].path, all[i].write, campaign, files)) {
            failed[count++] = all[i].path;
            error = errno;
        }
    }
    errno = error;
    return count;
}
