// SPDX-License-Identifier: Apache-2.0
// The rules that check the column whose heading names the code, or find it by its content.
import { hasUtm, utmFieldOf, utmFields } from '../fields/campaigns.ts';
import { cellAt, isAddress, isHttpStatus, isPath, isSet } from '../model/cells.ts';
import { isHeadingOf, nameFields } from '../model/headings.ts';
import { generateCodes, labelOf, readAs } from '../model/questions.ts';
import {
  codeOrPath,
  isChosen,
  isPage,
  isPlacement,
  isVague,
  readAsName,
  shortens,
  whetherCode,
  whichColumn,
} from './column-draft.ts';
import type { Draft, Finding } from './column-draft.ts';
import { isWeb } from './sample.ts';

/** In a list of redirects, `code` is the HTTP status. */
export function readCodeAsStatus(draft: Draft): Finding {
  const { sample, free } = draft;
  const { code, shortUrl } = draft.mapping;
  if (code === undefined || isChosen(draft, 'code', 'httpStatus') || !sample.most(code, isHttpStatus)) return undefined;
  const mayBeCode = (index: number): boolean => sample.looksLikeNames(index) || isHeadingOf('code', sample.name(index));
  const values = sample.values(code);
  const isStatus = shortUrl !== undefined || free.some(mayBeCode) || new Set(values).size < values.length;
  return isStatus ? { assign: { httpStatus: code } } : undefined;
}

/** A keyword or a path is the code in an export, but a campaign sheet can also make it part of the destination. */
export function checkCampaignKeywordOrPath(draft: Draft): Finding {
  const { sample, mapping } = draft;
  if (!draft.isCampaign || isChosen(draft, ...nameFields)) return undefined;
  const isPartOf = (part: number, whole: number | undefined): boolean =>
    sample.rows.every((cells) => cellAt(cells, whole).includes(cellAt(cells, part)));
  for (const index of draft.free.filter((column) => !isPartOf(column, mapping.shortUrl))) {
    if (sample.name(index) === 'keyword') return { ask: whetherCode(draft, index) };
    const mayBePath = sample.name(index) === 'path' || sample.most(index, isPath);
    if (mayBePath && !isPartOf(index, mapping.url)) return { ask: codeOrPath(draft, index) };
  }
  return undefined;
}

/** Without a medium, a source beside a target may name the link, as it does in a list of redirects. */
export function checkSourceBesideTarget(draft: Draft): Finding {
  const { sample, mapping, headings } = draft;
  const source = draft.implied.utmSource;
  if (source === undefined || mapping.utmMedium !== undefined || !lacksCode(draft)) return undefined;
  const hasTarget = /target|destination|redirect|^to$/.test(sample.name(mapping.url));
  if (!hasTarget || !sample.looksLikeNames(source)) return undefined;
  const answers = [readAsName(draft, source), readAs('utmSource', headings, source)];
  return { ask: { ...whetherCode(draft, source), answers } };
}

export function checkCodeBesideBaseUrl(draft: Draft): Finding {
  const code = unconfirmedCode(draft);
  return code !== undefined && mayContinueDestination(draft, code) ? { ask: codeOrPath(draft, code) } : undefined;
}

export function checkRepeatedCodes(draft: Draft): Finding {
  const { sample, mapping, headings } = draft;
  const code = unconfirmedCode(draft);
  if (code === undefined) return undefined;
  const names = sample.rows.flatMap((cells) => (cells[code] ? `${cells[code]} ${cellAt(cells, mapping.domain)}` : []));
  if (names.length < 4 || new Set(names).size * 2 > names.length) return undefined;
  const text = `the column ${labelOf(headings, code)} repeats its values, so it may not hold the code`;
  return { ask: { ...whetherCode(draft, code), text } };
}

/** A list of redirects pairs its source with a target, and a campaign sheet with a page. */
export function checkSourceBesidePage(draft: Draft): Finding {
  const { sample, mapping } = draft;
  const code = unconfirmedCode(draft);
  if (code === undefined || sample.name(code) !== 'source') return undefined;
  const hasPage = isVague(draft, mapping.url) || isPage(draft, mapping.url);
  const hasCampaign = sample.names.some((name) => utmFieldOf(name) === 'utmCampaign');
  const isOldAddress = sample.most(code, hasCampaign ? isPath : (text) => text.includes('/'));
  return hasPage && !isOldAddress ? { ask: whetherCode(draft, code) } : undefined;
}

/**
 * A second column with the heading of a code must agree with the first. So must a column of paths, if the first has none
 * and a heading with other meanings, as `source` does in a shop's table of `request_path` and `target_path`.
 */
export function checkRivalCode(draft: Draft): Finding {
  const { sample, headings } = draft;
  const code = unconfirmedCode(draft);
  const isWeak = !/code|slug|alias|short|key/.test(sample.name(code)) && !sample.most(code, isPath);
  const holdsPaths = (index: number): boolean =>
    (sample.most(index, isPath) || sample.name(index).endsWith('path')) && sample.looksLikeNames(index);
  const rival = draft.free.find(
    (index) =>
      (isHeadingOf('code', sample.name(index)) && sample.most(index, (text) => isPath(text) || isWeb(text))) ||
      (isWeak && holdsPaths(index)),
  );
  if (code === undefined || rival === undefined) return undefined;
  if (sample.rows.every((cells) => cellAt(cells, rival).endsWith(cellAt(cells, code)))) return undefined;
  const answers = [code, rival].map((index) => readAs('code', headings, index));
  return { ask: { text: whichColumn(draft, code, rival, 'holds the code'), answers } };
}

export function findUnnamedCode(draft: Draft): Finding {
  const { sample } = draft;
  const { url } = draft.mapping;
  if (!lacksCode(draft)) return undefined;
  const candidates = draft.free.filter((index) => sample.looksLikeNames(index) && !isPlacement(draft, index));
  const paths = candidates.filter((index) => sample.most(index, isPath));
  const [first, second] = paths.length > 0 ? paths : candidates;
  if (first === undefined) return undefined;
  if (second !== undefined) {
    const answers = [readAsName(draft, first), readAsName(draft, second), generateCodes];
    return { ask: { text: whichColumn(draft, first, second, 'holds the code'), answers } };
  }
  if (mayContinueDestination(draft, first)) return { ask: codeOrPath(draft, first) };
  if (url !== undefined && isHeadingOf('shortUrl', sample.name(first)) && shortens(draft, first, url))
    return { assign: { shortUrl: first } };
  const isDoubtful = mayHoldOtherData(draft, first) || (paths.length === 0 && hasPrivateLinks(draft));
  return isDoubtful ? { ask: whetherCode(draft, first) } : { assign: { code: first } };
}

/** In lists of go links, "Name" is the code. */
export function checkNameColumn(draft: Draft): Finding {
  const { sample, headings } = draft;
  const { title } = draft.mapping;
  if (!lacksCode(draft) || title === undefined || isChosen(draft, 'title')) return undefined;
  if (sample.name(title) !== 'name' || !sample.looksLikeNames(title)) return undefined;
  const text = `cannot tell whether the column ${labelOf(headings, title)} holds the code or the title`;
  return { ask: { text, answers: [readAs('code', headings, title), readAs('title', headings, title)] } };
}

export function lacksCode(draft: Draft): boolean {
  return !draft.hasName && !isChosen(draft, ...nameFields);
}

/** Returns the column of codes if only its heading identifies it. */
function unconfirmedCode(draft: Draft): number | undefined {
  const { code, shortUrl } = draft.mapping;
  return draft.hasName && draft.sample.values(shortUrl).length === 0 && !isChosen(draft, 'code') ? code : undefined;
}

/** Whether the destination column may hold only the site, which this column completes. */
function mayContinueDestination({ sample, mapping }: Draft, index: number): boolean {
  const hasPaths = /^(?:path|slug)$/.test(sample.name(index)) || sample.most(index, isPath);
  if (!hasPaths || mapping.appendedPath !== undefined) return false;
  const heading = sample.name(mapping.url);
  const urls = sample.values(mapping.url);
  const isOneSite = urls.length > 1 && urls.every((url) => url === urls[0] && /^(?:\w+:\/\/)?[^/?#]+\/?$/.test(url));
  return heading.startsWith('base') || (isOneSite && /^(?:url|link)$|site|domain/.test(heading));
}

function mayHoldOtherData({ sample, mapping, unused, isCampaign }: Draft, index: number): boolean {
  // Numbers may count rows or clicks, and a further URL may be an image.
  const isUnclear = sample.most(index, (text) => /^(?:0|[1-9][\d.]*)$/.test(text) || isAddress(text));
  // A campaign sheet often has no codes, but other short names.
  const mayDescribeCampaign =
    isCampaign ||
    utmFieldOf(sample.name(index)) !== undefined ||
    utmFields.some((field) => mapping[field] !== undefined) ||
    (sample.name(index) !== '' && sample.most(mapping.url, hasUtm));
  const mayRestrict = unused.find((column) => column.index === index)?.mayRestrict;
  return isUnclear || mayDescribeCampaign || sample.values(index).some((text) => mayRestrict?.(text));
}

/** The codes of such links must be hard to guess, which seat numbers or names are not. */
function hasPrivateLinks({ sample, mapping, fallbacks }: Draft): boolean {
  return [...Object.entries(mapping), ...fallbacks].some(
    ([field, index]) =>
      ['maxVisits', 'password', 'passwordHash', 'externalId'].includes(field) && sample.values(index).some(isSet),
  );
}
