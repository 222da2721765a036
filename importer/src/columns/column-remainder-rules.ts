// SPDX-License-Identifier: Apache-2.0
// The rules for the columns that remain once the destination and the code are known.
import { utmFieldOf, utmFields } from '../fields/campaigns.ts';
import { isHttpStatus } from '../model/cells.ts';
import { fields, isHeadingOf } from '../model/headings.ts';
import type { Field } from '../model/headings.ts';
import { generateCodes, ignoring, labelOf, readAs, referenceTo } from '../model/questions.ts';
import { lacksCode } from './column-code-rules.ts';
import { draftOf, isChosen, isPlacement } from './column-draft.ts';
import type { Draft, Finding } from './column-draft.ts';
import { isDate } from './sample.ts';

/** Rows without a code become one link if they differ only in a column that is not imported, such as their channel. */
export function checkMergedRows(draft: Draft): Finding {
  const { sample, headings, mapping } = draft;
  if (!lacksCode(draft)) return undefined;
  const distinct = (indexes: readonly number[]): number =>
    new Set(sample.rows.map((cells) => JSON.stringify(indexes.map((index) => cells[index])))).size;
  const used = Object.values(mapping);
  for (const index of draft.free) {
    const suggested = isPlacement(draft, index) ? utmFields : [utmFieldOf(sample.name(index)) ?? []].flat();
    if (suggested.length === 0 || distinct([...used, index]) === distinct(used)) continue;
    const open = suggested.filter((field) => mapping[field] === undefined).slice(0, 2);
    const answers = [...open.map((field) => readAs(field, headings, index)), ignoring(headings, index)];
    const text = `some rows differ only in the column ${labelOf(headings, index)}, and would become one link`;
    return { ask: { text, answers } };
  }
  return undefined;
}

/** If the headings were not understood, any other column could be a password or a limit, and must be explained too. */
export function explainOtherColumns(draft: Draft): Finding {
  const { sample, headings, mapping } = draft;
  if (!hasUnknownHeadings(draft)) return undefined;
  const assign: Partial<Record<Field, number>> = {};
  const isOpen = (field: Field): boolean => mapping[field] === undefined && assign[field] === undefined;
  for (const index of draft.free.filter((column) => !draft.isCampaign || !isPlacement(draft, column))) {
    if (isOpen('httpStatus') && sample.values(index).every(isHttpStatus)) assign.httpStatus = index;
    else if (isOpen('title') && !isChosen(draft, 'title') && looksLikeTitles(draft, index)) assign.title = index;
    else {
      const guessed = Object.entries({ ...draft.inferred, ...assign });
      const columns = Object.fromEntries(guessed.map(([field, column]) => [field, referenceTo(headings, column)]));
      const text = `cannot tell what the column ${labelOf(headings, index)} holds, and it may restrict the links`;
      const withoutCode =
        draft.inferred.code === undefined ? [] : [{ columns: { ...columns, ...generateCodes.columns } }];
      return { assign, ask: { text, answers: [{ columns }, ignoring(headings, index), ...withoutCode] } };
    }
  }
  return { assign };
}

function hasUnknownHeadings(draft: Draft): boolean {
  const { url, code, shortUrl } = draft.inferred;
  const replacesNamedUrl = url === draft.pair?.tagged && draftOf(draft).mapping.url !== undefined;
  return [replacesNamedUrl ? undefined : url, code, shortUrl].some(
    (index) => index !== undefined && !fields.some((field) => isHeadingOf(field, draft.sample.name(index))),
  );
}

function looksLikeTitles({ sample }: Draft, index: number): boolean {
  const isProse = sample.most(index, (text) => /\p{L}\S*\s+\S*\p{L}/u.test(text.slice(0, 200)) && !isDate(text));
  return isProse && new Set(sample.values(index)).size * 2 > sample.rows.length;
}
