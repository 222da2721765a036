// SPDX-License-Identifier: Apache-2.0
// Converts links and filters to index terms. Terms contain no ASCII punctuation except `_`, so FTS5 never parses them
// as query syntax.
import { hash } from 'node:crypto';
import { domainToUnicode } from 'node:url';
import { defaultDomain, splitCode } from '@shortlink/common/links/domains.ts';
import { publicAttributeNames } from '@shortlink/common/links/link-attributes.ts';
import { clickedUrlsOf, destinationsOf } from '@shortlink/common/links/link-destinations.ts';
import type { LinkStatus } from '@shortlink/common/links/link-status.ts';
import type { IndexedLink, LinkFilter, SummaryFilter } from '../../ports/search-index.ts';
import { utmFields, utmOf, utmPhrases } from '../../ports/utm-values.ts';
import type { UtmField, UtmValues } from '../../ports/utm-values.ts';

export interface QueryTerm {
  readonly term: string;
  readonly isPrefix: boolean;
}

interface ParsedUrl {
  readonly url: string;
  readonly values: UtmValues;
}

/**
 * The maximum number of words in a query; further words are ignored. This bounds the cost of a query, and keeps the
 * query within SQLite's expression limits.
 */
const maxQueryWords = 64;

/** Scripts in which words are not separated by spaces. */
const unspaced = String.raw`[[\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{sc=Hangul}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}]&&[\p{L}\p{M}\p{N}]]`;
const unspacedPattern = new RegExp(unspaced, 'v');
const wordPattern = new RegExp(
  String.raw`${unspaced}+|[[\p{L}\p{M}\p{N}]--${unspaced}]+|\p{Extended_Pictographic}|\p{RI}{2}`,
  'gv',
);
/** Accents, Hebrew and Arabic vowel marks, and invisible characters such as soft hyphens. */
const ignored = /[\u0300-\u036F]|[\p{Mn}&&[\p{scx=Hebrew}\p{scx=Arabic}]]|\p{Default_Ignorable_Code_Point}/gv;

/** Maps the Latin letters that Unicode does not decompose to the ASCII letters that people type instead. */
const plainLetters: Readonly<Record<string, string>> = {
  æ: 'ae',
  ð: 'd',
  đ: 'd',
  ħ: 'h',
  ł: 'l',
  ŋ: 'n',
  ø: 'o',
  œ: 'oe',
  ŧ: 't',
  þ: 'th',
};
const specialLetters = new RegExp(`[${Object.keys(plainLetters).join('')}]`, 'g');

/** Most links share their tags, creator and domain with many others, so the encoded names are cached. */
const hexByName = new Map<string, string>();
const hexNamesMax = 4096;
const hexNameMaxLength = 64;

/** Returns the distinct terms of a link, each preceded by a space. */
export function linkTerms(link: IndexedLink): string {
  const { code, url, tags, creatorId, disabled, status } = link;
  const { domain = defaultDomain } = splitCode(code);
  const urls = destinationsOf(link).map((destination) => destination.url);
  const utm = utmOfLink(link, urls);
  const phrases = phrasesOf(utm);
  const absentUtm = phrases.length === 0 ? undefined : alwaysSetFields(link, utm);
  // The empty first term yields the leading space, which would otherwise require a copy of the joined string.
  const terms = ['', ...new Set(wordsOf(searchedText(link, urls)))];
  terms.push(...fieldTerms({ tags, creatorId, url, utm: phrases, disabled, domain, statuses: [status] }));
  terms.push(...excludingTerms({ absentUtm, excludeBlocked: link.block !== undefined }));
  return terms.join(' ');
}

/** Returns whether a link has a tag, or has ever had a UTM value. */
export function isLabelled(link: IndexedLink): boolean {
  if ((link.tags ?? []).length > 0) return true;
  const urls = destinationsOf(link).map(({ url }) => url);
  return phrasesOf(utmOfLink(link, urls)).length > 0;
}

function searchedText(link: IndexedLink, urls: readonly string[]): string {
  const parts = [link.code, ...urls];
  for (const name of publicAttributeNames) {
    const value = link[name];
    if (value !== undefined) parts.push(typeof value === 'string' ? value : value.join(' '));
  }
  return parts.join(' ');
}

/** Parses each current and former destination once. */
function utmOfLink({ formerUrls }: IndexedLink, urls: readonly string[]): readonly ParsedUrl[] {
  return (formerUrls === undefined ? urls : [...urls, ...formerUrls]).map((url) => ({ url, values: utmOf(url) }));
}

function phrasesOf(utm: readonly ParsedUrl[]): string[] {
  const phrases: string[] = [];
  for (const { values } of utm)
    for (const phrase of utmPhrases(values)) if (!phrases.includes(phrase)) phrases.push(phrase);
  return phrases;
}

/** Returns the UTM fields that have a value for every click of the link. */
function alwaysSetFields(link: IndexedLink, utm: readonly ParsedUrl[]): UtmField[] {
  // An untagged rule inherits the values of the link's URL, but after an edit, any destination may have been that URL.
  const isSource = (one: string): boolean => link.revision !== link.createRevision || /[?&]utm_/i.test(one);
  const sources = [link.url, ...(link.formerUrls ?? []), ...clickedUrlsOf(link).filter(isSource)];
  const ofSources = utm.filter(({ url }) => sources.includes(url));
  return utmFields.filter((field) => ofSources.every(({ values }) => values[field] !== 'none'));
}

/** Returns the terms that a link must not have to match the filter. */
export function excludingTerms({ absentUtm = [], excludeBlocked = false }: SummaryFilter): string[] {
  const terms: string[] = [];
  for (const field of absentUtm) terms.push(`_a${utmFields.indexOf(field)}`);
  if (excludeBlocked) terms.push('_b');
  return terms;
}

export function tagTerm(tag: string): string {
  return `_t${hexOf(tag)}`;
}

export function statusTerm(status: LinkStatus): string {
  return `_s${status.toLowerCase()}`;
}

/** Returns the codes that a query may be, as users type them: with a leading slash, percent-encoded or capitalized. */
export function codesOfQuery(text = ''): string[] {
  const code = decodeUrlText(text.trim()).replace(/^\//, '').normalize('NFC');
  return [...new Set([code, code.toLowerCase()])];
}

/**
 * Returns the terms that a link must have to match the filter. Returns undefined if `text` contains only punctuation,
 * in which case no link matches.
 */
export function queryTerms({ text = '', url, ...fields }: LinkFilter): readonly QueryTerm[] | undefined {
  // If punctuation joins several words, as in `example.com/do`, only the last word can be incomplete and is matched as
  // a prefix.
  const words = [...new Set(text.split(/\s+/))].flatMap((part) =>
    wordsOf(part, { isQuery: true }).map((term, i, all) => ({
      term,
      isPrefix: i === all.length - 1 || hasUnspaced(term),
    })),
  );
  if (words.length === 0 && text.trim() !== '') return undefined;
  const exact = fieldTerms({ ...fields, url: url && storedUrl(url) });
  return [...words.slice(0, maxQueryWords), ...exact.map((term) => ({ term, isPrefix: false }))];
}

/** Returns the term of every link that matches a filter by this URL. */
export function urlQueryTerm(url: string): string {
  return urlTerm(storedUrl(url));
}

function hexOf(name: string): string {
  let hex = hexByName.get(name);
  if (hex === undefined) {
    hex = Buffer.from(name).toString('hex');
    if (hexByName.size >= hexNamesMax) hexByName.clear();
    if (name.length <= hexNameMaxLength) hexByName.set(name, hex);
  }
  return hex;
}

function storedUrl(url: string): string {
  return URL.parse(url)?.href ?? url;
}

function urlTerm(url: string): string {
  return `_u${hash('sha256', url).slice(0, 16)}`;
}

/**
 * Returns the terms for exact-match filters. Indexing these fields as terms lets SQLite intersect them with the search
 * words. The terms start with `_`, so they cannot collide with a word.
 */
function fieldTerms({ tags = [], creatorId, url, utm = [], disabled, domain, statuses }: LinkFilter): string[] {
  const terms: string[] = [];
  for (const tag of tags) terms.push(tagTerm(tag));
  if (creatorId !== undefined) terms.push(`_c${hexOf(creatorId)}`);
  if (url !== undefined) terms.push(urlTerm(url));
  for (const phrase of utm) terms.push(`_m${hash('sha256', phrase).slice(0, 16)}`);
  if (disabled !== undefined) terms.push(disabled ? '_d' : '_e');
  if (domain !== undefined) terms.push(`_h${hexOf(domain)}`);
  // Terms can only be intersected, so a choice of several statuses is tested against rows.
  if (statuses?.length === 1) terms.push(...statuses.map(statusTerm));
  return terms;
}

function wordsOf(text: string, { isQuery = false } = {}): string[] {
  const decoded = decodeUrlText(text);
  if (/^[ -~]*$/.test(decoded)) return decoded.toLowerCase().match(/[a-z0-9]+/g) ?? [];
  const folded = fold(decoded);
  const words = folded.match(wordPattern) ?? [];
  if (!hasUnspaced(folded)) return words;
  return words.flatMap((word) => {
    if (!hasUnspaced(word)) return [word];
    // Index overlapping character pairs, so that a word is found anywhere in unspaced text. The last character is
    // indexed alone, for one-character queries.
    const pairs = Array.from(word).map((character, i, all) => character + (all[i + 1] ?? ''));
    return isQuery && pairs.length > 1 ? pairs.slice(0, -1) : pairs;
  });
}

function hasUnspaced(text: string): boolean {
  return unspacedPattern.test(text);
}

/**
 * Decodes punycode and percent escapes. URLs are stored in ASCII, but users search for the decoded form that the
 * address bar shows.
 */
function decodeUrlText(text: string): string {
  if (!/%|xn--/i.test(text)) return text;
  return text
    .replaceAll(/\bxn--[a-z0-9-]+/gi, (label) => domainToUnicode(label) || label)
    .replaceAll(/(?:%[0-9a-f]{2})+/gi, (escaped) => {
      const decoded = Buffer.from(escaped.replaceAll('%', ''), 'hex').toString();
      return decoded.includes('\uFFFD') ? escaped : decoded;
    });
}

/** Normalizes case, accents and character width. Converting to upper case and back to lower case turns ß into ss. */
function fold(text: string): string {
  const plain = text.normalize('NFKD').replaceAll(ignored, '');
  const lower = plain.toLowerCase().toUpperCase().toLowerCase().replaceAll('ς', 'σ');
  return lower.replaceAll(specialLetters, (letter) => plainLetters[letter] ?? letter).normalize('NFC');
}
