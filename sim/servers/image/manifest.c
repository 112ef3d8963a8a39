/* Finds an image's configuration and layers. Three formats lead to them:
 *
 *   Docker archive   manifest.json is a list of images, which name their files
 *   OCI layout       index.json leads to manifests, perhaps through further indexes, in blobs/sha256/
 *   skopeo's dir:    manifest.json is one manifest, and the blobs lie beside it */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/image/inside.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BLOBS "blobs/sha256/"

enum { JSON_BYTES_MAX = 4 << 20, INDEX_DEPTH_MAX = 4, HEX_COUNT = IMAGE_DIGEST_SIZE - 1 };

/* As bits. A whole name wins over the end of another. */
enum { MATCHES_END = 1, MATCHES_WHOLE = 2 };

/* The images of a list that could be meant. */
struct choice {
    json_t *first;
    bool is_exact;
    bool is_ambiguous;
    char tags[300];
    char platform[64]; /* Of one that was passed over. */
};

static const char *text_of(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text ? text : "";
}

/* Takes the digest that follows `prefix`, as in "sha256:HEX" or the file name "HEX.json". */
static bool take_digest(const char *text, const char *prefix, char out[IMAGE_DIGEST_SIZE])
{
    size_t length = strlen(prefix);
    bool is_digest =
        text && strncmp(text, prefix, length) == 0 && strspn(text + length, "0123456789abcdef") == HEX_COUNT;
    (void)snprintf(out, IMAGE_DIGEST_SIZE, "%.64s", is_digest ? text + length : "");
    return is_digest;
}

static json_t *parse(struct image_file *file, const char *name, const char *digest,
                     char error[IMAGE_ERROR_MAX])
{
    uint8_t *bytes = sim_resize(NULL, JSON_BYTES_MAX + 1);
    size_t size = 0;
    ssize_t count = 1;
    for (; count > 0 && size <= JSON_BYTES_MAX; size += count > 0 ? (size_t)count : 0) {
        count = image_file_read(file, bytes + size, JSON_BYTES_MAX + 1 - size, error);
    }
    struct base_sha256 sha;
    char found[IMAGE_DIGEST_SIZE];
    base_sha256_init(&sha);
    base_sha256_put(&sha, (struct base_bytes){bytes, size});
    image_digest_end(&sha, found);
    json_t *value = NULL;
    json_error_t cause;
    if (size > JSON_BYTES_MAX) {
        (void)image_fail(error, "%.200s is too large: the limit is %d MiB", name, JSON_BYTES_MAX >> 20);
    } else if (count == 0 && digest[0] != '\0' && strcmp(found, digest) != 0) {
        (void)image_fail(error, "the image is damaged: %.200s has the digest %s", name, found);
    } else if (count == 0 && !(value = json_loadb((const char *)bytes, size, 0, &cause))) {
        (void)image_fail(error, "the image is damaged: %.200s:%d: %s", name, cause.line, cause.text);
    }
    free(bytes);
    return value;
}

json_t *image_json_load(const struct image_source *source, const char *name, const char *digest,
                        bool *is_missing, char error[IMAGE_ERROR_MAX])
{
    struct image_file file;
    json_t *value = image_file_open(&file, source, name, error) ? parse(&file, name, digest, error) : NULL;
    if (is_missing) {
        *is_missing = file.is_missing;
    }
    image_file_close(&file);
    return value;
}

static bool name_blob(const json_t *descriptor, const char *folder, struct image_layer *blob,
                      char error[IMAGE_ERROR_MAX])
{
    if (!take_digest(text_of(descriptor, "digest"), "sha256:", blob->file_digest)) {
        return image_fail(error, "the image is damaged: found the digest \"%.100s\", expected sha256:HEX",
                          text_of(descriptor, "digest"));
    }
    (void)snprintf(blob->name, sizeof blob->name, "%s%s", folder, blob->file_digest);
    return true;
}

static json_t *load_blob(const struct image_source *source, const json_t *descriptor, const char *folder,
                         char error[IMAGE_ERROR_MAX])
{
    struct image_layer blob;
    return name_blob(descriptor, folder, &blob, error)
               ? image_json_load(source, blob.name, blob.file_digest, NULL, error)
               : NULL;
}

/* --- choosing one image --- */

/* An image that names no platform may be ours. */
static bool is_our_platform(const json_t *object, char name[64])
{
    const char *system = text_of(object, "os");
    const char *architecture = text_of(object, "architecture");
    bool is_ours = (system[0] == '\0' || strcmp(system, "linux") == 0) &&
                   (architecture[0] == '\0' || strcmp(architecture, "amd64") == 0);
    if (!is_ours && (name[0] == '\0' || strcmp(architecture, "unknown") != 0)) { /* That is an attestation. */
        (void)snprintf(name, 64, "%.30s/%.30s", system, architecture);
    }
    return is_ours;
}

static bool refuse_platform(const char *name, char error[IMAGE_ERROR_MAX])
{
    return image_fail(error,
                      "the image is built for another architecture or system (%s); use one for linux/amd64",
                      name);
}

/* "v1", "etcd:v1" and "example.org/etcd:v1" all select the last. */
static int note_tag(struct choice *choice, const char *own, const char *tag)
{
    if (own && own[0] != '\0') {
        sim_text_append_item(choice->tags, sizeof choice->tags, ", ", "%s", own);
    }
    if (!own || !tag || strlen(own) < strlen(tag)) {
        return 0;
    }
    const char *end = own + strlen(own) - strlen(tag);
    if (strcmp(end, tag) != 0) {
        return 0;
    }
    if (end == own) {
        return MATCHES_WHOLE;
    }
    return end[-1] == ':' || end[-1] == '/' ? MATCHES_END : 0;
}

static bool is_selected(const char *tag, char mark, const char *id)
{
    return tag && tag[0] == mark && strcmp(tag + 1, id) == 0;
}

static void consider(struct choice *choice, json_t *image, const char *key, int match)
{
    bool is_exact = (match & MATCHES_WHOLE) != 0;
    if (choice->is_exact && !is_exact) {
        return;
    }
    if (is_exact && !choice->is_exact) {
        choice->first = NULL;
        choice->is_ambiguous = false;
        choice->is_exact = true;
    }
    choice->first = choice->first ? choice->first : image;
    choice->is_ambiguous |= strcmp(text_of(choice->first, key), text_of(image, key)) != 0;
}

static json_t *decide(const struct choice *choice, const char *tag, char error[IMAGE_ERROR_MAX])
{
    const char *tags = choice->tags[0] != '\0' ? choice->tags : "none";
    if (choice->is_ambiguous) {
        (void)image_fail(error, "it holds several images; choose one with PATH:TAG (its tags: %s)", tags);
    } else if (choice->first) {
        return choice->first;
    } else if (choice->platform[0] != '\0') {
        (void)refuse_platform(choice->platform, error);
    } else if (tag) {
        (void)image_fail(error, "it has no image with the tag \"%.100s\" (its tags: %s)", tag, tags);
    } else {
        (void)image_fail(error, "it holds no image");
    }
    return NULL;
}

static json_t *choose_descriptor(const json_t *index, const char *tag, bool is_top,
                                 char error[IMAGE_ERROR_MAX])
{
    struct choice choice = {0};
    const json_t *list = json_object_get(index, "manifests");
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *descriptor = json_array_get(list, i);
        const json_t *notes = json_object_get(descriptor, "annotations");
        int match = note_tag(&choice, text_of(notes, "org.opencontainers.image.ref.name"), tag);
        match |= note_tag(&choice, text_of(notes, "io.containerd.image.name"), tag);
        match |= is_selected(tag, IMAGE_BY_DIGEST, text_of(descriptor, "digest"));
        if ((match != 0 || !tag) &&
            is_our_platform(json_object_get(descriptor, "platform"), choice.platform)) {
            consider(&choice, descriptor, "digest", match);
        }
    }
    choice.is_ambiguous &= is_top; /* Within one image, the first variant of a platform is the default. */
    return decide(&choice, tag, error);
}

/* --- the formats --- */

static bool count_layers(struct image_manifest *manifest, const json_t *list, char error[IMAGE_ERROR_MAX])
{
    if (json_array_size(list) > IMAGE_LAYER_COUNT_MAX) {
        return image_fail(error, "the image is too large: it has %zu layers, and the limit is %d",
                          json_array_size(list), IMAGE_LAYER_COUNT_MAX);
    }
    manifest->layer_count = (uint32_t)json_array_size(list);
    return true;
}

static bool read_manifest(struct image_manifest *manifest, const struct image_source *source,
                          const json_t *document, const char *folder, char error[IMAGE_ERROR_MAX])
{
    const json_t *list = json_object_get(document, "layers");
    manifest->configuration = load_blob(source, json_object_get(document, "config"), folder, error);
    bool is_read = manifest->configuration && count_layers(manifest, list, error);
    for (uint32_t i = 0; is_read && i < manifest->layer_count; i++) {
        is_read = name_blob(json_array_get(list, i), folder, &manifest->layers[i], error);
    }
    return is_read;
}

static bool has_blob(const struct image_source *source, const json_t *descriptor)
{
    struct image_layer blob;
    char ignored[IMAGE_ERROR_MAX];
    bool is_missing = false;
    if (!name_blob(descriptor, BLOBS, &blob, ignored)) {
        return false;
    }
    json_decref(image_json_load(source, blob.name, blob.file_digest, &is_missing, ignored));
    return !is_missing;
}

/* A pull keeps the whole index of an image, but only one platform's files. If those are another's, it replaces the error. */
static void explain_missing(const struct image_source *source, const json_t *index, const json_t *ours,
                            char error[IMAGE_ERROR_MAX])
{
    const json_t *list = json_object_get(index, "manifests");
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *other = json_array_get(list, i);
        const json_t *platform = json_object_get(other, "platform");
        char name[64] = "";
        bool is_foreign =
            !is_our_platform(platform, name) && strcmp(text_of(platform, "architecture"), "unknown") != 0;
        if (is_foreign && has_blob(source, other) && !has_blob(source, ours)) {
            (void)refuse_platform(name, error);
            return;
        }
    }
}

static bool read_layout(struct image_manifest *manifest, const struct image_source *source, json_t *index,
                        const char *tag, char error[IMAGE_ERROR_MAX])
{
    json_t *document = json_incref(index);
    for (int depth = 0; depth < INDEX_DEPTH_MAX && document && !json_object_get(document, "config");
         depth++) {
        const json_t *descriptor = choose_descriptor(document, depth == 0 ? tag : NULL, depth == 0, error);
        json_t *next = descriptor ? load_blob(source, descriptor, BLOBS, error) : NULL;
        if (descriptor && !next) {
            explain_missing(source, document, descriptor, error);
        }
        json_decref(document);
        document = next;
    }
    bool is_read = document && read_manifest(manifest, source, document, BLOBS, error);
    json_decref(document);
    return is_read;
}

static bool read_docker(struct image_manifest *manifest, const struct image_source *source,
                        const json_t *images, const char *tag, char error[IMAGE_ERROR_MAX])
{
    struct choice choice = {0};
    for (size_t i = 0; i < json_array_size(images); i++) {
        const json_t *tags = json_object_get(json_array_get(images, i), "RepoTags");
        int match = !tag || is_selected(tag, IMAGE_BY_CONFIG, text_of(json_array_get(images, i), "Config"));
        for (size_t j = 0; j < json_array_size(tags); j++) {
            match |= note_tag(&choice, json_string_value(json_array_get(tags, j)), tag);
        }
        if (match != 0) {
            consider(&choice, json_array_get(images, i), "Config", match);
        }
    }
    const json_t *image = decide(&choice, tag, error);
    const json_t *list = json_object_get(image, "Layers");
    const char *name = text_of(image, "Config");
    char digest[IMAGE_DIGEST_SIZE];
    (void)take_digest(basename(name), "", digest);
    manifest->configuration = image ? image_json_load(source, name, digest, NULL, error) : NULL;
    if (!manifest->configuration || !count_layers(manifest, list, error)) {
        return false;
    }
    for (uint32_t i = 0; i < manifest->layer_count; i++) {
        name = json_string_value(json_array_get(list, i));
        (void)snprintf(manifest->layers[i].name, sizeof manifest->layers[i].name, "%s", name ? name : "");
        (void)take_digest(name, BLOBS, manifest->layers[i].file_digest);
    }
    return true;
}

static bool check_configuration(struct image_manifest *manifest, char error[IMAGE_ERROR_MAX])
{
    char platform[64] = "";
    const json_t *digests = json_object_get(json_object_get(manifest->configuration, "rootfs"), "diff_ids");
    if (!is_our_platform(manifest->configuration, platform)) {
        return refuse_platform(platform, error);
    }
    bool is_whole = json_array_size(digests) == manifest->layer_count;
    for (uint32_t i = 0; is_whole && i < manifest->layer_count; i++) {
        is_whole =
            take_digest(json_string_value(json_array_get(digests, i)), "sha256:", manifest->layers[i].digest);
    }
    return is_whole || image_fail(error, "the image is damaged: its configuration does not list a SHA-256 "
                                         "digest for each of its layers");
}

/* `docker save` lists only its host's platform in manifest.json, but all that it saved in index.json. */
static bool read_other_platforms(struct image_manifest *manifest, const struct image_source *source,
                                 const char *tag, char error[IMAGE_ERROR_MAX])
{
    char platform[64] = "";
    char ignored[IMAGE_ERROR_MAX];
    json_t *index = is_our_platform(manifest->configuration, platform)
                        ? NULL
                        : image_json_load(source, "index.json", "", NULL, ignored);
    if (!index) {
        return true;
    }
    image_manifest_release(manifest);
    memset(manifest, 0, sizeof *manifest);
    bool is_read = read_layout(manifest, source, index, tag, ignored);
    json_decref(index);
    /* The index also lists platforms that were never pulled. */
    return is_read || refuse_platform(platform, error);
}

bool image_manifest_read(struct image_manifest *manifest, const struct image_source *source, const char *tag,
                         char error[IMAGE_ERROR_MAX])
{
    bool is_missing = false;
    bool is_read = false;
    json_t *top = NULL;
    if (tag && tag[0] == IMAGE_BY_DIGEST) {
        is_missing = true; /* Only index.json has digests. */
    } else {
        top = image_json_load(source, "manifest.json", "", &is_missing, error);
    }
    if (json_is_array(top)) {
        is_read = read_docker(manifest, source, top, tag, error) &&
                  read_other_platforms(manifest, source, tag, error);
    } else if (top) {
        is_read = read_manifest(manifest, source, top, "", error);
    } else if (is_missing && (top = image_json_load(source, "index.json", "", &is_missing, error))) {
        is_read = read_layout(manifest, source, top, tag, error);
    } else if (is_missing) {
        (void)image_fail(error, "not an image: it has neither manifest.json nor index.json. If it is a root "
                                "file system, unpack it and name the folder");
    }
    json_decref(top);
    return is_read && check_configuration(manifest, error);
}

void image_manifest_release(struct image_manifest *manifest)
{
    for (uint32_t i = 0; i < manifest->layer_count; i++) {
        json_decref(manifest->layers[i].whiteouts);
    }
    json_decref(manifest->configuration);
}
