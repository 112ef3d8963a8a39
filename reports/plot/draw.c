/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* memmem */
#include "reports/plot/draw.h"

#include "reports/plot/figures_origin.h"
#include "reports/plot/omissions.h"
#include "sim/base/file_guard.h"
#include "sim/base/memory.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { PATH_MAX_BYTES = 4096, NAME_MAX_BYTES = REPORT_FIGURE_NAME_BYTES, UNKNOWN_PROGRAM = 127 };

/* --- gnuplot --- */

/* Keeps the last non-blank line of gnuplot's error output. */
static void read_error(int from, char out[REPORT_WHY_MAX])
{
    char line[1000];
    FILE *errors = fdopen(from, "r");
    out[0] = '\0';
    while (errors && fgets(line, sizeof line, errors)) {
        line[strcspn(line, "\r\n")] = '\0';
        if (line[strspn(line, " \t^")] != '\0') {
            (void)snprintf(out, REPORT_WHY_MAX, "%.199s", line);
        }
    }
    if (errors) {
        (void)fclose(errors);
    }
}

/* Runs NAME.gp in `folder`. */
static bool run_gnuplot(const char *folder, const char *name, char why[REPORT_WHY_MAX])
{
    char script[NAME_MAX_BYTES + 8];
    int ends[2];
    (void)snprintf(script, sizeof script, "%s.gp", name);
    (void)fflush(NULL);
    if (pipe(ends) != 0) {
        (void)snprintf(why, REPORT_WHY_MAX, "cannot create a pipe to gnuplot");
        return false;
    }
    pid_t child = fork();
    if (child == 0) {
        /* cairo 1.18 otherwise compresses the creation date, where clear_date cannot reach it. */
        (void)setenv("CAIRO_DEBUG_PDF", "1", 1);
        if (dup2(ends[1], STDERR_FILENO) >= 0 && close(ends[0]) == 0 && chdir(folder) == 0) {
            (void)execlp("gnuplot", "gnuplot", script, (char *)NULL);
        }
        _exit(UNKNOWN_PROGRAM);
    }
    (void)close(ends[1]);
    read_error(ends[0], why);
    int status = 0;
    bool is_over = child > 0 && waitpid(child, &status, 0) == child && WIFEXITED(status);
    if (is_over && WEXITSTATUS(status) == UNKNOWN_PROGRAM) {
        (void)snprintf(why, REPORT_WHY_MAX, "gnuplot is not installed (Debian: gnuplot-nox)");
    } else if (why[0] == '\0') {
        (void)snprintf(why, REPORT_WHY_MAX, "gnuplot failed");
    }
    return is_over && WEXITSTATUS(status) == 0;
}

/* Zeroes a PDF's creation date, so that its bytes are reproducible. */
static bool clear_date(const char *path)
{
    static const char key[] = "/CreationDate (D:";
    FILE *file = fopen(path, "r+b");
    char block[8192];
    bool is_good = file && fseek(file, -(long)sizeof block, SEEK_END) == 0;
    is_good = file && (is_good || fseek(file, 0, SEEK_SET) == 0);
    long from = is_good ? ftell(file) : 0;
    size_t size = is_good ? fread(block, 1, sizeof block, file) : 0;
    char *date = memmem(block, size, key, strlen(key));
    if (is_good && date) {
        char *at = date + strlen(key);
        for (; at < block + size && *at != ')'; at++) {
            *at = isdigit((unsigned char)*at) ? '0' : *at;
        }
        size_t length = (size_t)(at - date);
        is_good = fseek(file, from + (date - block), SEEK_SET) == 0 && fwrite(date, length, 1, file) == 1;
    }
    return file && fclose(file) == 0 && is_good;
}

/* --- figures --- */

/* Slugs have no underscore, so experiments cannot collide. */
void report_figure_name(const struct report_experiment *experiment, uint32_t slot,
                        char out[REPORT_FIGURE_NAME_BYTES])
{
    char own[NAME_MAX_BYTES / 2];
    script_figure_name(&experiment->whole->figures[slot], slot, own, sizeof own);
    (void)snprintf(out, NAME_MAX_BYTES, "%.90s%s%s", experiment->slug, own[0] == '\0' ? "" : "_", own);
}

/* Any program can have made a picture, so only one with its script beside it counts as an earlier figure. */
static bool may_draw(const char *script, const char *folder, const char *name)
{
    static const char *const endings[] = {"svg", "pdf", "png"};
    bool may_replace = sim_guard_may_replace("-o", script, SIM_FORMAT_SWEEP);
    for (size_t i = 0; may_replace && access(script, F_OK) != 0 && i < sizeof endings / sizeof endings[0];
         i++) {
        char path[PATH_MAX_BYTES];
        (void)snprintf(path, sizeof path, "%s/%s.%s", folder, name, endings[i]);
        may_replace = sim_guard_may_replace("-o", path, SIM_FORMAT_SWEEP);
    }
    return may_replace;
}

/* The pictures of an earlier sweep would pass for those of the new script. */
static void remove_pictures(const char *folder, const char *name)
{
    static const char *const endings[] = {"svg", "pdf", "png"};
    for (size_t i = 0; i < sizeof endings / sizeof endings[0]; i++) {
        char path[PATH_MAX_BYTES];
        (void)snprintf(path, sizeof path, "%s/%s.%s", folder, name, endings[i]);
        (void)unlink(path);
    }
}

static bool draw_one(const struct report_experiment *experiment, uint32_t slot, const char *folder,
                     const char *name, const char *origin, struct report_omissions *omissions,
                     struct report_readings *readings, char why[REPORT_WHY_MAX])
{
    char path[PATH_MAX_BYTES];
    (void)snprintf(path, sizeof path, "%s/%s.gp", folder, name);
    FILE *script = may_draw(path, folder, name) ? sim_guard_open(path, "wb") : NULL;
    if (!script) {
        (void)snprintf(why, REPORT_WHY_MAX, "%.190s",
                       sim_guard_conflict() ? sim_guard_conflict() : "cannot be written");
        return false;
    }
    bool is_good = report_plot_counting(experiment, &experiment->whole->figures[slot], name, script,
                                        omissions, readings, why);
    if (fclose(script) != 0) {
        (void)snprintf(why, REPORT_WHY_MAX, "was only partly written");
        return false;
    }
    if (!is_good) {
        remove_pictures(folder, name);
        return false;
    }
    if (!run_gnuplot(folder, name, why)) {
        return false;
    }
    (void)snprintf(why, REPORT_WHY_MAX, "cannot update the figure that gnuplot wrote");
    (void)snprintf(path, sizeof path, "%s/%s.svg", folder, name);
    is_good = report_svg_describe(path, origin);
    (void)snprintf(path, sizeof path, "%s/%s.pdf", folder, name);
    return is_good && (readings || clear_date(path));
}

static void warn_of_omissions(const struct report_omissions *omissions, const char *folder, const char *name)
{
    (void)fflush(stdout);
    for (enum report_omission kind = 0; kind < REPORT_OMISSION_KINDS; kind++) {
        char text[REPORT_WHY_MAX];
        if (report_omission_text(omissions, kind, text)) {
            fprintf(stderr, "warning: %s/%s.svg: %s\n", folder, name, text);
        }
    }
}

bool report_draw(const struct report_experiment *experiment, const char *folder, const char *origin,
                 char error[REPORT_TEXT_MAX])
{
    bool is_good = true;
    for (uint32_t slot = 0; slot < experiment->whole->figure_count; slot++) {
        char name[NAME_MAX_BYTES];
        char why[REPORT_WHY_MAX] = "";
        report_figure_name(experiment, slot, name);
        struct report_omissions omissions = {0};
        if (draw_one(experiment, slot, folder, name, origin, &omissions, NULL, why)) {
            warn_of_omissions(&omissions, folder, name);
        } else if (is_good) {
            is_good = false;
            (void)snprintf(error, REPORT_TEXT_MAX, "%.150s/%.100s.gp: was not drawn: %s", folder, name, why);
        }
    }
    return is_good;
}

static char *read_text(const char *path)
{
    char *text = NULL;
    size_t capacity = 0;
    FILE *file = fopen(path, "rb");
    if (file && getdelim(&text, &capacity, '\0', file) < 0) {
        free(text);
        text = NULL;
    }
    if (file) {
        (void)fclose(file);
    }
    return text;
}

char *report_draw_svg_counting(const struct report_experiment *experiment, uint32_t slot,
                               struct report_omissions *omissions, struct report_readings *readings,
                               char why[REPORT_WHY_MAX])
{
    const char *temporary = getenv("TMPDIR");
    char folder[PATH_MAX_BYTES / 2];
    (void)snprintf(folder, sizeof folder, "%s/faultline-XXXXXX",
                   temporary && temporary[0] ? temporary : "/tmp");
    if (!mkdtemp(folder)) {
        (void)snprintf(why, REPORT_WHY_MAX, "cannot create a temporary folder");
        return NULL;
    }

    char path[PATH_MAX_BYTES];
    (void)snprintf(path, sizeof path, "%s/figure.svg", folder);
    char *svg =
        draw_one(experiment, slot, folder, "figure", "{}", omissions, readings, why) ? read_text(path) : NULL;

    (void)snprintf(path, sizeof path, "%s/" REPORT_FRAMES_FILE, folder);
    char *frames = read_text(path);
    report_readings_place(readings, frames);
    free(frames);
    (void)unlink(path);

    static const char *const endings[] = {"gp", "svg", "pdf", "png"};
    for (size_t i = 0; i < sizeof endings / sizeof endings[0]; i++) {
        (void)snprintf(path, sizeof path, "%s/figure.%s", folder, endings[i]);
        (void)unlink(path);
    }
    (void)rmdir(folder);
    return svg;
}
