/* Seeded fuzz test of the CSV reader: quoted cells survive a round trip, and arbitrary text is read
 * to its end without leaving the buffer. */
/* SPDX-License-Identifier: Apache-2.0 */
/* test: BUILD/tests/csv_fuzz */
#include "sim/base/memory.h"
#include "sim/base/random.h"
#include "sim/script/experiment/csv.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { TEXT_MAX = 60 };

static void round_trip(const char *cell, char separator)
{
    char text[2 * TEXT_MAX + 8] = {'a', separator, '"'};
    size_t size = 3;
    for (const char *at = cell; *at != '\0'; at++) {
        text[size++] = *at;
        if (*at == '"') {
            text[size++] = '"';
        }
    }
    text[size] = '"';
    struct script_csv csv;
    script_csv_init(&csv, text);
    csv.separator = separator;
    assert(script_csv_next(&csv) && csv.count == 2 && strcmp(csv.cells[1], cell) == 0);
    assert(!script_csv_next(&csv) && !csv.error);
}

static void read_all(char *text, size_t size)
{
    struct script_csv csv;
    script_csv_init(&csv, text);
    script_csv_seek(&csv, (const char *[]){"e"}, size % 2);
    for (uint32_t line = 0; script_csv_next(&csv); line = csv.line) {
        assert(csv.line > line);
        for (size_t i = 0; i < csv.count; i++) {
            assert(csv.cells[i] >= text && csv.cells[i] + strlen(csv.cells[i]) <= text + size);
            (void)script_csv_local_number(&csv, csv.cells[i]);
        }
    }
}

int main(void)
{
    static const char alphabet[] = ",;\t| \"\"\n\r#.-0019e\xd8\xdc";
    struct sim_random random;
    sim_random_init(&random, 1, 0, 0, SIM_FOR_SCRIPT);
    for (int left = getenv("FAULTLINE_DEEP") ? 2000000 : 20000; left > 0; left--) {
        size_t size = 4 + sim_random_below(&random, TEXT_MAX - 4);
        char *text = sim_allocate(size + 1);
        for (size_t i = 0; i < size; i++) {
            text[i] = alphabet[sim_random_below(&random, sizeof alphabet - 1)];
        }
        round_trip(text, alphabet[left % 5]);
        read_all(text, size);
        free(text);
    }
    return 0;
}
