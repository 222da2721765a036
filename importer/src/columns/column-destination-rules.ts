// SPDX-License-Identifier: Apache-2.0
// The rules that find the column of destinations.
import { hasSameParameters, hasUtm, utmFields, withCampaign } from '../fields/campaigns.ts';
import { cellAt, isAddress, isPath } from '../model/cells.ts';
import { nameFields } from '../model/headings.ts';
import { readAs } from '../model/questions.ts';
import type { Question } from '../model/questions.ts';
import { isChosen, isVague, shortens, whichColumn } from './column-draft.ts';
import type { Draft, Finding } from './column-draft.ts';
import type { TaggedPair } from './table-kind.ts';

export const noDestination: Question = { text: 'cannot tell which column is the destination', answers: [] };

/** The tagged URL is the destination, unless the UTM columns give the plain one the same parameters. */
export function preferTaggedUrl(draft: Draft): Finding {
  const { pair, sample, mapping, choices } = draft;
  if (pair === undefined || isChosen(draft, 'url')) return undefined;
  const { plain, tagged } = pair;
  const decided = new Set([...choices.ignored, ...Object.values(choices.chosen)]);
  if (mapping.url !== undefined && mapping.url !== plain)
    return mapping.url === tagged || decided.has(tagged) ? undefined : askWhich(draft, mapping.url, tagged);
  const [first, second] = [tagged, plain].filter((index) => !decided.has(index));
  if (first === undefined) return undefined;
  if (second === undefined) return mapping.url === undefined ? { assign: { url: first } } : undefined;
  if (!sample.most(tagged, hasUtm)) return askWhich(draft, plain, tagged);
  return mapping.url === plain && isRebuilt(draft, pair) ? undefined : { assign: { url: tagged } };
}

function isRebuilt({ sample, mapping, implied }: Draft, { plain, tagged }: TaggedPair): boolean {
  return sample.rows.every((cells) => {
    const fields = Object.fromEntries(utmFields.map((field) => [field, cellAt(cells, mapping[field])]));
    const built = withCampaign(cellAt(cells, plain), { fields, impliedUtm: implied }, () => {});
    return !cells[tagged] || hasSameParameters(built, cells[tagged]);
  });
}

/** Of the columns "URL" and "Link", either can hold the short URLs. */
export function swapVagueUrls(draft: Draft): Finding {
  const { url, shortUrl } = draft.mapping;
  if (isSettled(draft) || url === undefined || shortUrl === undefined) return undefined;
  const isSwapped = isVague(draft, url) && isVague(draft, shortUrl) && shortens(draft, url, shortUrl);
  return isSwapped ? { assign: { url: shortUrl, shortUrl: url } } : undefined;
}

/** Another column of addresses competes with one whose values are no destinations, or may be short or untagged URLs. */
export function checkNamedDestination(draft: Draft): Finding {
  const { sample, hasName, isCampaign } = draft;
  const { url } = draft.mapping;
  const others = freeAddresses(draft);
  if (isSettled(draft) || url === undefined || others.length === 0) return undefined;
  const isPlausible = sample.most(url, isAddress) || (!isVague(draft, url) && sample.most(url, isPath));
  if (!isPlausible) return chooseAmong(draft, others);
  const mayBeShort = isVague(draft, url) && !hasName && sample.looksLikeNames(url);
  const mayBeUntagged =
    (isCampaign || !hasName) && !sample.most(url, hasUtm) && others.some((index) => sample.most(index, hasUtm));
  return mayBeShort || mayBeUntagged ? chooseAmong(draft, [url, ...others]) : undefined;
}

export function findUnnamedDestination(draft: Draft): Finding {
  const { url, title } = draft.mapping;
  if (isSettled(draft) || url !== undefined) return undefined;
  const others = freeAddresses(draft);
  const isInTitle = others.length === 0 && title !== undefined && draft.sample.most(title, isAddress);
  return chooseAmong(draft, isInTitle ? [title] : others);
}

function isSettled(draft: Draft): boolean {
  return isChosen(draft, 'url') || draft.inferred.url !== undefined;
}

function freeAddresses({ free, sample }: Draft): readonly number[] {
  return free.filter((index) => sample.most(index, isAddress));
}

function chooseAmong(draft: Draft, [first, second, ...more]: readonly number[]): Finding {
  if (first === undefined) return { ask: noDestination };
  if (second === undefined) return { assign: { url: first } };
  if (more.length === 0 && !draft.hasName && !isChosen(draft, ...nameFields)) {
    if (shortens(draft, first, second)) return { assign: { url: second, shortUrl: first } };
    if (shortens(draft, second, first)) return { assign: { url: first, shortUrl: second } };
  }
  return askWhich(draft, first, second, more.slice(0, 3));
}

function askWhich(draft: Draft, first: number, second: number, more: readonly number[] = []): Finding {
  const answers = [first, second, ...more].map((index) => readAs('url', draft.headings, index));
  return { ask: { text: whichColumn(draft, first, second, 'is the destination'), answers } };
}
