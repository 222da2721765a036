// SPDX-License-Identifier: Apache-2.0
// What is known about the columns of a table between two rules, and the questions that several rules ask.
import { isAudienceHeading, isChannelHeading, utmFieldOf } from '../fields/campaigns.ts';
import { isAddress } from '../model/cells.ts';
import { nameFields } from '../model/headings.ts';
import type { Field } from '../model/headings.ts';
import type { Answer } from '../model/messages.ts';
import { generateCodes, ignoring, labelOf, readAs } from '../model/questions.ts';
import type { Question } from '../model/questions.ts';
import { columnsOf } from './columns.ts';
import type { Choices, Columns, Mapping } from './columns.ts';
import type { Sample } from './sample.ts';
import type { TaggedPair } from './table-kind.ts';

/** A rule assigns columns to fields, asks a question, or both. It returns undefined if it does not apply. */
export type Finding = { readonly assign?: Mapping; readonly ask?: Question } | undefined;
export type Rule = (draft: Draft) => Finding;

export interface Table {
  readonly sample: Sample;
  readonly choices: Choices;
  readonly pair?: TaggedPair | undefined;
}

export interface Draft extends Table, Columns {
  /** The fields that rules have assigned. */
  readonly inferred: Mapping;
  /** The columns that have values, and that neither a field nor the user accounts for. */
  readonly free: readonly number[];
  /** Whether a column of codes or short URLs has values. */
  readonly hasName: boolean;
}

export function draftOf({ sample, choices, pair }: Table, inferred: Mapping = {}): Draft {
  const columns = columnsOf(sample.headings, { ...choices, chosen: { ...choices.chosen, ...inferred } });
  const free = columns.unused
    .filter(({ mayRestrict }) => mayRestrict !== undefined)
    .map(({ index }) => index)
    .filter((index) => index !== pair?.plain && index !== pair?.tagged && sample.values(index).length > 0);
  const hasName = nameFields.some((field) => sample.values(columns.mapping[field]).length > 0);
  return { ...columns, sample, choices, pair, inferred, free, hasName };
}

/** Whether the user has decided one of these fields. */
export function isChosen({ choices }: Draft, ...fields: readonly Field[]): boolean {
  return fields.some((field) => choices.chosen[field] !== undefined);
}

/** "URL" and "Link" can name either side of a redirect. */
export function isVague({ sample }: Draft, index: number | undefined): boolean {
  return /^(?:url|link|redirect)$/.test(sample.name(index));
}

export function isPage({ sample }: Draft, index: number | undefined): boolean {
  return /page|landing|site/.test(sample.name(index));
}

/** Whether a column says where or for whom a link is published. */
export function isPlacement({ sample, isCampaign }: Draft, index: number): boolean {
  return isChannelHeading(sample.name(index)) || (isCampaign && isAudienceHeading(sample.name(index)));
}

/** Landing pages have the form of short URLs, so a campaign sheet also needs a heading or a host that sets them apart. */
export function shortens(draft: Draft, short: number, long: number): boolean {
  const { sample, isCampaign } = draft;
  const sharesHost = [...sample.hosts(short)].some((host) => sample.hosts(long).has(host));
  const isLandingPage = isCampaign && (sharesHost || isPage(draft, short));
  return !isLandingPage && sample.shortens(short, long);
}

export function readAsName({ sample, headings }: Draft, index: number): Answer {
  return readAs(sample.most(index, isAddress) ? 'shortUrl' : 'code', headings, index);
}

export function whichColumn({ headings }: Draft, first: number, second: number, predicate: string): string {
  return `cannot tell whether the column ${labelOf(headings, first)} or ${labelOf(headings, second)} ${predicate}`;
}

export function codeOrPath(draft: Draft, index: number): Question {
  const { headings } = draft;
  const path = isChosen(draft, 'appendedPath') ? [] : [readAs('appendedPath', headings, index)];
  return {
    text: `cannot tell whether the column ${labelOf(headings, index)} holds the code or the path of the destination`,
    answers: [readAs('code', headings, index), ...path, ignoring(headings, index)],
  };
}

/** Also offers the UTM parameter that the heading suggests, unless another column holds it. */
export function whetherCode(draft: Draft, index: number): Question {
  const { sample, headings, mapping, hasName } = draft;
  const field = sample.name(index) === 'keyword' ? 'utmTerm' : utmFieldOf(sample.name(index));
  const utm = field === undefined || mapping[field] !== undefined ? [] : [readAs(field, headings, index)];
  const hasOther = mapping.code !== index && hasName;
  return {
    text: `cannot tell whether the column ${labelOf(headings, index)} holds the code`,
    answers: [readAsName(draft, index), ...utm, hasOther ? ignoring(headings, index) : generateCodes],
  };
}
