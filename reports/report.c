/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/report.h"

#include "reports/plot/figures.h"
#include "sim/base/file_guard.h"

#include <errno.h>
#include <sys/stat.h>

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

/* --html may have named that page already. */
static bool write_folder_page(const struct campaign *campaign, struct report_files files)
{
    const char *path = report_figures_page(files.figures);
    struct stat own;
    struct stat named;
    if (files.html && stat(path, &own) == 0 && stat(files.html, &named) == 0 && own.st_dev == named.st_dev &&
        own.st_ino == named.st_ino) {
        return true;
    }

    files.html = path;
    return sim_guard_may_replace("-o", path, SIM_FORMAT_HTML) && write_file(path, NULL, campaign, &files);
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
    } all[] = {{files->json, report_json}, {files->html, NULL}, {files->junit, report_junit}};
    uint32_t count = 0;
    int error = 0;
    if (files->tap) {
        report_tap(campaign, stdout);
    }
    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++) {
        if (all[i].path && !write_file(all[i].path, all[i].write, campaign, files)) {
            failed[count++] = all[i].path;
            error = errno;
        }
    }
    if (files->figures && !write_folder_page(campaign, *files)) {
        failed[count++] = report_figures_page(files->figures);
        error = errno;
    }
    errno = error;
    return count;
}
