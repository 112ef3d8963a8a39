/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/text_stream.h"

#include "sim/base/exhaustion.h"

FILE *campaign_text_open(struct campaign_text_stream *stream)
{
    *stream = (struct campaign_text_stream){0};
    stream->out = open_memstream(&stream->text, &stream->size);
    if (!stream->out) {
        sim_out_of_memory();
    }
    return stream->out;
}

char *campaign_text_close(struct campaign_text_stream *stream)
{
    if (fclose(stream->out) != 0) {
        sim_out_of_memory();
    }
    return stream->text;
}
