/* Chooses when a deployment's clocks start.
 *
 * The user's certificates are usually younger than the simulation's default date, and so not yet valid. The host's
 * clock must not enter a run, so the date follows from the certificates that the services mount. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/server/members/members.h"

#include "sim/servers/server/containers/inside.h"
#include "sim/servers/server/tls/entropy.h"
#include "sim/world/date.h"

#include <fts.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

enum { DEPTH_MAX = 4, FILE_BYTES_MAX = 1 << 16, MARGIN_S = 600 /* For clock faults. */ };

/* 0 unless the file starts a chain of certificates. Frees the file, which may be NULL. */
static time_t start_of_validity(BIO *file)
{
    static char no_password[] = ""; /* Keeps OpenSSL from asking on the terminal. */
    X509 *certificate = file ? PEM_read_bio_X509(file, NULL, NULL, no_password) : NULL;
    struct tm parts;
    time_t start = 0;
    if (certificate && ASN1_TIME_to_tm(X509_get0_notBefore(certificate), &parts)) {
        start = timegm(&parts);
    }
    X509_free(certificate);
    BIO_free(file);
    ERR_clear_error();
    return start;
}

static bool may_be_certificate(const FTSENT *entry)
{
    const char *dot = strrchr(entry->fts_name, '.');
    return entry->fts_info == FTS_F && entry->fts_statp->st_size <= FILE_BYTES_MAX && dot &&
           (strcmp(dot, ".pem") == 0 || strcmp(dot, ".crt") == 0 || strncmp(dot, ".cer", 4) == 0);
}

static time_t latest_start(const char *host_path, time_t latest)
{
    char path[SERVER_PATH_MAX];
    (void)snprintf(path, sizeof path, "%s", host_path);
    FTS *walk = fts_open((char *[]){path, NULL}, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    if (!walk) {
        return latest;
    }
    for (FTSENT *entry; (entry = fts_read(walk));) {
        if (entry->fts_info == FTS_D && entry->fts_level == DEPTH_MAX) {
            (void)fts_set(walk, entry, FTS_SKIP);
        } else if (may_be_certificate(entry)) {
            tls_init();
            time_t start = start_of_validity(BIO_new_file(entry->fts_path, "r"));
            latest = start > latest ? start : latest;
        }
    }
    (void)fts_close(walk);
    return latest;
}

/* In its binds, and in the files that the Compose file or manifest itself contains, such as a Secret's. */
static time_t latest_start_of(const struct server_service *container, time_t latest)
{
    for (uint32_t i = 0; i < container->spec->file_count; i++) {
        const char *text = container->spec->files[i].bytes;
        if (container->spec->files[i].is_text && strstr(text, PEM_STRING_X509)) {
            tls_init();
            time_t start = start_of_validity(BIO_new_mem_buf(text, -1));
            latest = start > latest ? start : latest;
        }
    }
    for (uint32_t i = 0; i < container->mount_count; i++) {
        if (container->mounts[i].settings.host_path) {
            latest = latest_start(container->mounts[i].settings.host_path, latest);
        }
    }
    return latest;
}

void server_members_choose_date(const struct server_project *project, struct sim_cluster_options *options)
{
    time_t latest = 0;
    for (uint32_t slot = 0; slot < project->count; slot++) {
        latest = latest_start_of(&project->services[slot], latest);
    }
    for (uint32_t slot = 0; slot < project->init_count; slot++) {
        latest = latest_start_of(&project->inits[slot], latest);
    }
    latest += MARGIN_S;

    char date[sizeof options->date] = "";
    struct tm parts;
    int64_t usual_ns = 0;
    int64_t chosen_ns = 0;
    (void)strftime(date, sizeof date, "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&latest, &parts));
    (void)sim_date_parse("", &usual_ns);
    if (sim_date_parse(date, &chosen_ns) && chosen_ns > usual_ns) {
        memcpy(options->date, date, sizeof date);
    }
}
