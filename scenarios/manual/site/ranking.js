// SPDX-License-Identifier: Apache-2.0
// Ranks the manual's sections for a query. Lunr stems the words and scores them by BM25, so a section may lack some.
"use strict";

// `synonyms` has the lines of synonyms.txt.
const SYNONYM_WEIGHT = 0.4;
const PREFIX_WEIGHT = 0.3;
const PHRASE_FACTOR = 1.5;
// A long section has many words by chance, so the query's words count more if they stand within this many others.
const NEAR_WORDS = 10;
const OUTSIDE_MANUAL_FACTOR = 0.5;
// These pages name many subjects, but are not what a user looks for.
const OVERVIEWS = /\/(changelog|index)\.html|\/internals\//;

// A name such as `await_leader` counts as itself and as its parts.
function wordsOf(text) {
    const words = text.toLowerCase().match(/[\p{L}\p{N}_]+/gu) || [];
    return words.concat(words.filter(word => word.includes("_")).flatMap(word => word.split("_").filter(Boolean)));
}

const stems = new Map();
function stemOf(word) {
    if (!stems.has(word)) {
        stems.set(word, lunr.stemmer(new lunr.Token(word)).toString());
    }
    return stems.get(word);
}

// Leaves out words such as "how" and "the", unless the query has no others.
function keywordsOf(query) {
    const words = wordsOf(query);
    const keywords = words.filter(word => lunr.stopWordFilter(word));
    if (keywords.length === 0) {
        return words;
    }
    return keywords;
}

// A section has `location`, `page` (its page's title), `title` and `text`.
function buildIndex(sections) {
    const builder = new lunr.Builder();
    const boosts = { title: 1.2, page: 0.4, text: 1 };
    for (const [field, boost] of Object.entries(boosts)) {
        builder.field(field, { boost, extractor: entry => wordsOf(sections[entry.id][field]).map(stemOf) });
    }
    builder.b(0.5);
    sections.forEach((_, id) => builder.add({ id }));
    return builder.build();
}

function synonymsOf(stem) {
    return synonyms.map(words => wordsOf(words).map(stemOf)).find(words => words.includes(stem)) || [stem];
}

// The largest number of the groups of stems that have a word in one short passage of the text.
function countNear(text, groups) {
    const lastSeen = groups.map(() => -Infinity);
    let most = 1;
    wordsOf(text).forEach((word, position) => {
        const slot = groups.findIndex(group => group.includes(stemOf(word)));
        if (slot >= 0) {
            lastSeen[slot] = position;
            most = Math.max(most, lastSeen.filter(seen => position - seen <= NEAR_WORDS).length);
        }
    });
    return most;
}

// Returns the score of each section that has the word, a synonym, or a longer word that starts with it.
function scoresOf(index, word) {
    const stem = stemOf(word);
    const forms = [[stem, 1], ...synonymsOf(stem).map(synonym => [synonym, SYNONYM_WEIGHT])];
    if (!index.invertedIndex[stem]) {
        forms.push([`${stem}*`, PREFIX_WEIGHT]);
    }

    const scores = new Map();
    for (const [term, weight] of forms) {
        for (const { ref, score } of index.query(query => query.term(term))) {
            scores.set(ref, Math.max(scores.get(ref) || 0, weight * score));
        }
    }
    return scores;
}

// Returns the matching sections, the best one first.
function rank(sections, index, query) {
    const words = [...new Set(keywordsOf(query))];
    const byWord = words.map(word => scoresOf(index, word));
    const groups = words.map(word => synonymsOf(stemOf(word)));

    function total(ref) {
        const section = sections[ref];
        const scores = byWord.filter(found => found.has(ref)).map(found => found.get(ref));
        const text = `${section.title} ${section.text}`;
        let sum = scores.reduce((a, b) => a + b) * Math.sqrt(scores.length * countNear(text, groups));
        if (text.toLowerCase().includes(query.toLowerCase())) {
            sum *= PHRASE_FACTOR;
        }
        if (!section.location.startsWith("scenarios/manual/") || OVERVIEWS.test(section.location)) {
            sum *= OUTSIDE_MANUAL_FACTOR;
        }
        return sum;
    }

    return [...new Set(byWord.flatMap(found => [...found.keys()]))]
        .map(ref => ({ section: sections[ref], score: total(ref) }))
        .sort((a, b) => b.score - a.score)
        .map(result => result.section);
}
