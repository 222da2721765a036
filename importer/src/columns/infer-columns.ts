// SPDX-License-Identifier: Apache-2.0
// Checks what the headings say against the first rows, and finds the destination and the code by their content where
// the headings do not name them. The rules run in order, and each sees the columns that earlier ones assigned. The first
// question stops the import.
import { isAudienceHeading } from '../fields/campaigns.ts';
import { isFormulaError } from '../model/cells.ts';
import { fields, normalizeHeading } from '../model/headings.ts';
import type { Field } from '../model/headings.ts';
import { labelOf } from '../model/questions.ts';
import type { Question } from '../model/questions.ts';
import { excerpt, ImportError } from '../model/source.ts';
import type { ReadOptions } from '../model/source.ts';
import {
  checkCampaignKeywordOrPath,
  checkCodeBesideBaseUrl,
  checkNameColumn,
  checkRepeatedCodes,
  checkRivalCode,
  checkSourceBesidePage,
  checkSourceBesideTarget,
  findUnnamedCode,
  readCodeAsStatus,
} from './column-code-rules.ts';
import {
  checkNamedDestination,
  findUnnamedDestination,
  noDestination,
  preferTaggedUrl,
  swapVagueUrls,
} from './column-destination-rules.ts';
import { draftOf } from './column-draft.ts';
import type { Draft, Rule } from './column-draft.ts';
import { checkMergedRows, explainOtherColumns } from './column-remainder-rules.ts';
import type { Choices, Columns, Mapping } from './columns.ts';
import { Sample } from './sample.ts';
import { kindOf, leadingCodesOf } from './table-kind.ts';

export interface InferredColumns extends Columns {
  /** The fields that were found by their content. */
  readonly inferred: Mapping;
  /** Why the import must not start with these columns. */
  readonly doubt: Question | undefined;
  /** The first rows below the header. */
  readonly sample: readonly (readonly string[])[];
}

const rules: readonly Rule[] = [
  readCodeAsStatus,
  preferTaggedUrl,
  swapVagueUrls,
  checkNamedDestination,
  findUnnamedDestination,
  checkCampaignKeywordOrPath,
  checkSourceBesideTarget,
  checkCodeBesideBaseUrl,
  checkRepeatedCodes,
  checkSourceBesidePage,
  checkRivalCode,
  findUnnamedCode,
  checkNameColumn,
  checkMergedRows,
  explainOtherColumns,
];

interface Outcome {
  readonly draft: Draft;
  readonly doubt?: Question;
}

function applyRules(start: Draft, list: readonly Rule[]): Outcome {
  let draft = start;
  for (const rule of draft.isOwnExport ? [] : list) {
    const { assign, ask } = rule(draft) ?? {};
    if (assign !== undefined) draft = draftOf(draft, { ...draft.inferred, ...assign });
    if (ask !== undefined) return { draft, doubt: ask };
  }
  return { draft };
}

/** A table that leaves a question is read again as a plain list of links, if it has the form of one. */
function readTable(sample: Sample, choices: Choices): Outcome {
  const { isCampaign, pair } = kindOf(sample, choices);
  const outcome = applyRules(draftOf({ sample, choices: { ...choices, isCampaign }, pair }), rules);
  const code = outcome.doubt === undefined || pair !== undefined ? undefined : leadingCodesOf(sample, choices);
  if (code === undefined) return outcome;
  const listRules = rules.filter((rule) => rule !== checkSourceBesidePage);
  const asList = applyRules(draftOf({ sample, choices }, { code }), listRules);
  return asList.doubt === undefined ? asList : outcome;
}

/** `rows` are the first rows below the header. */
export function inferColumns(
  headings: readonly string[],
  rows: readonly (readonly string[])[],
  choices: Choices,
): InferredColumns {
  const values = rows.map((cells) => cells.map((cell) => (isFormulaError(cell) ? '' : cell)));
  const sample = new Sample(headings, values);
  const { draft, doubt } = readTable(sample, choices);
  // A column that is empty here is examined in each row instead.
  const mayBeCode = (index: number): boolean =>
    index !== draft.pair?.plain && (sample.values(index).length === 0 || sample.looksLikeNames(index));
  const unused = draft.unused.map((column) => ({ ...column, mayBeCode: column.mayBeCode && mayBeCode(column.index) }));
  return { ...draft, unused, doubt, sample: rows.slice(0, 5) };
}

/** Says which columns were given a meaning that their headings do not state. */
export function inferenceNotices(columns: InferredColumns): readonly string[] {
  const { headings, mapping, inferred, implied, isCampaign } = columns;
  const audiences = headings.filter((heading) => isCampaign && isAudienceHeading(normalizeHeading(heading)));
  const notice = (text: string, some: Mapping): readonly string[] => {
    const found = Object.entries(some).filter(([field, index]) => mapping[field as Field] === index);
    const pairs = found.map(([field, index]) => `${field}=${labelOf(headings, index)}`);
    return pairs.length === 0 ? [] : [`${text}: ${pairs.join(', ')}`];
  };
  return [
    ...notice('these columns were recognized by their content', inferred),
    ...notice('the file was read as a campaign sheet, with these UTM columns', implied),
    ...audiences.map(
      (heading) => `the column ${excerpt(heading)} only describes the links, which redirect every visitor`,
    ),
  ];
}

/** @throws ImportError unless the columns are beyond doubt, and include every one that the user named */
export function checkColumns({ headings, mapping, doubt }: InferredColumns, { columns = {} }: ReadOptions): void {
  const found = headings.filter((heading) => heading !== '').slice(0, 20);
  const list = found.length === 0 ? 'no header was recognized' : `the columns are ${found.map(excerpt).join(', ')}`;
  const isMissing = (field: Field): boolean => (mapping[field] ?? Infinity) >= Math.max(2, headings.length);
  const missing = fields.find((field) => (columns[field] ?? '') !== '' && isMissing(field));
  if (missing !== undefined) throw new ImportError(`there is no column "${columns[missing]}"; ${list}`, 'columns');
  const question = doubt ?? (mapping.url === undefined ? noDestination : undefined);
  if (question !== undefined) throw new ImportError(`${question.text}; ${list}`, 'columns', question.answers);
}
