/* Builds a text of any length with fprintf. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TEXT_STREAM_H
#define SIM_CAMPAIGN_TEXT_STREAM_H

#include <stdio.h>

struct campaign_text_stream {
    FILE *out;
    char *text;
    size_t size;
};

FILE *campaign_text_open(struct campaign_text_stream *stream);
/* Returns the text, for free(). */
char *campaign_text_close(struct campaign_text_stream *stream);

#endif
