// SPDX-License-Identifier: Apache-2.0
// Replaces the manual's index with the results for `?q=`. `sections` is MkDocs' search index, which has an entry for each
// page and each heading. ranking.js orders them.
"use strict";

const MOST_RESULTS = 30;
const EXCERPT_LENGTH = 220;
const TO_ROOT = "../../";

// The part of the text that has the most of the query's words.
function excerpt(text, query) {
    const lowerText = text.toLowerCase();
    const wanted = keywordsOf(query).map(stemOf);
    let best = { start: 0, count: 0 };
    for (let start = 0; start < text.length; start += EXCERPT_LENGTH / 4) {
        const count = wanted.filter(stem => lowerText.slice(start, start + 3 / 4 * EXCERPT_LENGTH).includes(stem)).length;
        if (count > best.count) {
            best = { start, count };
        }
    }
    return `…${text.slice(best.start, best.start + EXCERPT_LENGTH)}…`;
}

function append(parent, tag, text) {
    const element = parent.appendChild(document.createElement(tag));
    element.textContent = text;
    return element;
}

function showResults(query) {
    const pageTitles = new Map(sections.map(section => [section.location, section.title]));
    const headed = sections
        .filter(section => section.location.includes("#"))
        .map(section => ({ ...section, page: pageTitles.get(section.location.split("#")[0]) }));
    const results = rank(headed, buildIndex(headed), query).slice(0, MOST_RESULTS);

    document.querySelector("input").value = query;
    document.querySelector(".sections").replaceChildren();
    const main = document.querySelector("main");
    main.replaceChildren();
    append(main, "h1", `Best sections for “${query}”: ${results.length}`);

    for (const section of results) {
        const title = section.page === section.title ? section.page : `${section.page}: ${section.title}`;
        append(append(main, "h3", ""), "a", title).href = TO_ROOT + section.location;
        append(main, "p", excerpt(section.text, query));
    }
}

// MkDocs leaves HTML's entities in the index.
function decode(text) {
    const entities = { amp: "&", lt: "<", gt: ">", quot: '"', "#39": "'" };
    return text.replace(/&(amp|lt|gt|quot|#39);/g, (_, name) => entities[name]);
}

const query = (new URLSearchParams(location.search).get("q") || "").trim();
if (query) {
    for (const section of sections) {
        section.title = decode(section.title);
        section.text = decode(section.text);
    }
    showResults(query);
}
