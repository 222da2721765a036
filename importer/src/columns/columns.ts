// SPDX-License-Identifier: Apache-2.0
// Maps columns to the fields of a link by their headings, and accounts for every other column: it is reported as ignored,
// or rejects its row if it may hold a restriction or the code.
import { booleanRestrictionNames } from '@shortlink/client/boolean-options.gen.ts';
import { parameterOf } from '@shortlink/client/url-parameters.ts';
import {
  impliedUtmColumns,
  isAudienceHeading,
  isChannelHeading,
  isVagueName,
  utmParameters,
} from '../fields/campaigns.ts';
import { originalsHeading } from '../fields/converted-text.ts';
import { isUnknownFlag } from '../fields/flags.ts';
import { stricterStatus } from '../fields/link-state.ts';
import { isPasswordFlag, restrictions, suspicionOf } from '../fields/restrictions.ts';
import type { Suspicion } from '../fields/restrictions.ts';
import { statusInOtherColumns } from '../fields/source-status.ts';
import { cellAt, isFormulaError, isName, isSet } from '../model/cells.ts';
import { fields, headingsOf, isHeadingOf, nameFields, normalizeHeading } from '../model/headings.ts';
import type { Field } from '../model/headings.ts';
import { advised, withAnswers } from '../model/messages.ts';
import type { Problem } from '../model/messages.ts';
import { ignoring, indexOfColumn, labelOf, readAs } from '../model/questions.ts';
import { excerpt } from '../model/source.ts';
import type { Fields, Notices, ReadOptions, SourceRow } from '../model/source.ts';
import { isProductExport } from '../products/products.ts';

/** The column index of each field. */
export type Mapping = Readonly<Partial<Record<Field, number>>>;

/** What is decided before the headings are read. In `chosen`, -1 ignores a field, and -2 stands for an absent heading. */
export interface Choices {
  readonly chosen: Mapping;
  readonly ignored: readonly number[];
  readonly isProductExport?: boolean;
  readonly isCampaign?: boolean;
}

/** Resolves the headings or column numbers that a user gave. */
export function choicesIn(headings: readonly string[], options: ReadOptions): Choices {
  const { columns = {}, ignore = [] } = options;
  const indexOf = (column: string): number => indexOfColumn(headings, column);
  return {
    chosen: Object.fromEntries(Object.entries(columns).map(([field, column]) => [field, indexOf(column)])),
    ignored: ignore.map(indexOf),
    isProductExport: isProductExport(headings, options),
  };
}

/** Completes `chosen`. A column is used once, for the first field that accepts it. */
function mapColumns(names: readonly string[], chosen: Mapping, isCampaign: boolean): Mapping {
  const mapping: Partial<Record<Field, number>> = { ...chosen };
  for (const field of fields) {
    const mayBeVague = isCampaign && (field === 'code' || field === 'shortUrl');
    const isFree = (name: string): boolean =>
      names.includes(name) &&
      !(mayBeVague && isVagueName(name)) &&
      !Object.values(mapping).includes(names.indexOf(name));
    const heading = headingsOf.get(field)?.find(isFree);
    const index = mapping[field] ?? (heading === undefined ? -1 : names.indexOf(heading));
    if (index >= 0) mapping[field] = index;
    else if (field in mapping) delete mapping[field];
  }
  return mapping;
}

interface UsedColumn {
  readonly field: Field;
  readonly index: number;
}

/** A column that is not imported. */
interface Unused {
  readonly index: number;
  /** Undefined if the user dismissed the column. */
  readonly mayRestrict: Suspicion | undefined;
  readonly mayBeCode: boolean;
}

export interface Columns {
  /** Empty texts if the table has no header. */
  readonly headings: readonly string[];
  readonly mapping: Mapping;
  /** Further columns of restricting fields, which are merged with the mapped column. */
  readonly fallbacks: readonly (readonly [field: Field, index: number])[];
  /** The columns of `mapping`, followed by the `fallbacks`. */
  readonly used: readonly UsedColumn[];
  /** The columns that hold passwords themselves, in which a word such as "no" is a password. */
  readonly secrets: readonly number[];
  readonly unused: readonly Unused[];
  readonly isOwnExport: boolean;
  readonly isCampaign: boolean;
  /** The UTM columns that only the kind of the table identifies. */
  readonly implied: Mapping;
  readonly hasOwnerId: boolean;
}

const ownHeadings = [
  ['code', 'url', 'creatorId', 'createdAt', 'updatedAt'],
  ['code', 'url', 'creator_id', 'used_visits', 'has_password', 'password_hash'],
];
const restrictingFields = Object.keys(restrictions) as readonly (keyof typeof restrictions)[];
const flagFields = new Set<Field>(['password', 'deleted', 'banned', 'disabled', 'expired', ...booleanRestrictionNames]);

/** Finds the column of each field by the headings. `repeated` is a column that is neither imported nor reported. */
export function readHeadings(headings: readonly string[], choices: Choices) {
  const { chosen, ignored } = choices;
  const names = headings.map((heading, i) => (ignored.includes(i) ? '' : normalizeHeading(heading)));
  const isOwnExport = ownHeadings.some((list) => list.every((heading) => headings.includes(heading)));
  // The short URLs in this product's export only restore converted codes, so that a row can be given a new code.
  const repeated = isOwnExport ? names.indexOf('shorturl') : -1;
  const isCampaign = choices.isCampaign === true && !isOwnExport;
  const isOpen = ([field, index]: readonly [string, number]): boolean =>
    !(field in chosen) && !Object.values(chosen).includes(index);
  const implied = Object.fromEntries(Object.entries(isCampaign ? impliedUtmColumns(names) : {}).filter(isOpen));
  const mapping = mapColumns(names, { ...(repeated !== -1 && { shortUrl: -1 }), ...implied, ...chosen }, isCampaign);
  return { names, mapping, repeated, isOwnExport, isCampaign, implied };
}

/** A restriction must not be lost because it is in a second column, or in one with an unusual heading. */
export function columnsOf(headings: readonly string[], choices: Choices): Columns {
  const { chosen, ignored } = choices;
  const { names, mapping, repeated, isOwnExport, isCampaign, implied } = readHeadings(headings, choices);
  const taken = new Set([...Object.values(mapping), repeated, headings.indexOf(originalsHeading)]);
  const isDecided = nameFields.some((field) => chosen[field] !== undefined);
  const hasName = nameFields.some((field) => mapping[field] !== undefined);
  const [fallbacks, unused]: [[Field, number][], Unused[]] = [[], []];
  for (const [index, name] of names.entries()) {
    if (taken.has(index)) continue;
    const isDetail = /(?:by|byid|url|reason)$/.test(name);
    const field = isDetail
      ? undefined
      : restrictingFields.find((one) => restrictions[one].test(name) || isHeadingOf(one, name));
    if (field !== undefined && chosen[field] !== -1) {
      fallbacks.push([field, index]);
      continue;
    }
    const isDismissed =
      field !== undefined ||
      ignored.includes(index) ||
      fields.some((one) => chosen[one] === -1 && isHeadingOf(one, name));
    const isAudience = isCampaign && isAudienceHeading(name);
    const suspicion = isAudience ? (): boolean => false : suspicionOf(headings[index] ?? '', name);
    unused.push({
      index,
      mayRestrict: isDismissed ? undefined : suspicion,
      mayBeCode:
        !isDismissed &&
        !isDecided &&
        !isAudience &&
        !isChannelHeading(name) &&
        (!hasName || nameFields.some((one) => isHeadingOf(one, name))),
    });
  }
  const secrets = [mapping.password, ...fallbacks.map(([field, i]) => (field === 'password' ? i : undefined))]
    .filter((index) => index !== undefined)
    .filter((index) => !isPasswordFlag(names[index] ?? ''));
  const used = [...(Object.entries(mapping) as [Field, number][]), ...fallbacks].map(([field, index]) => ({
    field,
    index,
  }));
  const hasOwnerId = /^\W*creator[\W_]*id/i.test(cellAt(headings, mapping.creatorId));
  return { headings, mapping, fallbacks, used, secrets, unused, isOwnExport, isCampaign, implied, hasOwnerId };
}

/** Returns the indexes of the columns that restrict access. */
export function restrictingColumns({ mapping, fallbacks }: Columns): readonly number[] {
  return [...restrictingFields.flatMap((field) => mapping[field] ?? []), ...fallbacks.map(([, i]) => i)];
}

export function rowOf(line: number, cells: readonly string[], columns: Columns, notices: Notices): SourceRow {
  const { headings, unused, isOwnExport } = columns;
  const { values, conflict } = fieldsOf(cells, columns, notices);
  const hasName = nameFields.some((field) => values[field] !== undefined);
  let problem = formulaProblem(cells, columns) ?? flagProblem(cells, columns) ?? conflict;
  if (columns.isCampaign) noteMissingUtm(values, columns, notices);
  for (const { index, mayRestrict, mayBeCode } of unused) {
    const cell = cells[index] ?? '';
    if (cell === '') continue;
    notices.ignore(headings[index] || `column ${index + 1}`);
    const isRestriction = mayRestrict?.(cell) === true;
    if (!isRestriction && (hasName || !mayBeCode || !isName(cell))) continue;
    const label = labelOf(headings, index);
    const ignore = ignoring(headings, index);
    problem ??= isRestriction
      ? advised(`the column ${label} may restrict the link`, ignore, 'to import the link without it')
      : withAnswers(`the column ${label} may hold the code`, [readAs('code', headings, index), ignore]);
  }
  if (problem !== undefined) return { line, problem, readable: values };
  return {
    line,
    fields: values,
    raw: { headings, cells, mapping: columns.mapping },
    isExact: isOwnExport,
    impliedUtm: columns.implied,
    hasOwnerId: columns.hasOwnerId,
    sourceStatus: statusInOtherColumns(cells, headings, unused),
  };
}

function flagProblem(cells: readonly string[], { headings, used, secrets }: Columns): string | undefined {
  const index = used.find(
    (one) => isUnknownFlag(one.field, cellAt(cells, one.index)) && !secrets.includes(one.index),
  )?.index;
  if (index === undefined) return undefined;
  return `${excerpt(cellAt(cells, index))} in the column ${labelOf(headings, index)} is neither true nor false; write "true" or "false"`;
}

export function isUsed({ used }: Columns, index: number): boolean {
  return used.some((column) => column.index === index);
}

/** This product's export has no formulas, and must keep a title that looks like an error. */
function formulaProblem(cells: readonly string[], columns: Columns): string | undefined {
  const index = cells.findIndex((cell, i) => isFormulaError(cell) && isUsed(columns, i));
  if (index === -1 || columns.isOwnExport) return undefined;
  const { headings } = columns;
  return `the column ${labelOf(headings, index)} has the formula error ${cells[index]}; correct or clear the cell`;
}

/** A spreadsheet saves merged cells as CSV with their value in the first row only. */
function noteMissingUtm(values: Fields, { headings, mapping }: Columns, notices: Notices): void {
  for (const field of ['utmSource', 'utmMedium', 'utmCampaign'] as const) {
    const index = mapping[field];
    const name = utmParameters[field];
    if (index !== undefined && values[field] === undefined && values.url && parameterOf(values.url, name) === '')
      notices.add(`some rows have no value in the column ${labelOf(headings, index)}, so their links have no ${name}`);
  }
}

export function noPasswordNotice(headings: readonly string[], index: number, cell: string): string {
  return `${excerpt(cell)} in the column ${labelOf(headings, index)} was read as no password, so such links are public`;
}

/** Of several columns for one field, the stricter flag or status applies. Dates, counts and hashes must be equal. */
function fieldsOf(
  cells: readonly string[],
  columns: Columns,
  notices: Notices,
): { readonly values: Partial<Record<Field, string>>; readonly conflict: Problem | undefined } {
  const values: Partial<Record<Field, string>> = {};
  let conflict: Problem | undefined;
  for (const { field, index } of columns.used) {
    const cell = cellAt(cells, index);
    if (cell === '' || (field === 'password' && !isPassword(cell, index, columns, notices))) continue;
    const earlier = values[field];
    if (field === 'status' || field === 'enabled') values[field] = stricterStatus(earlier ?? cell, cell);
    else if (!isSet(earlier)) values[field] = cell;
    else if (isSet(cell) && cell !== earlier && !flagFields.has(field)) {
      conflict ??= conflictOf(cells, { field, index }, columns);
    }
  }
  return { values, conflict };
}

function isPassword(cell: string, index: number, { headings, secrets }: Columns, notices: Notices): boolean {
  if (!secrets.includes(index)) return isSet(cell);
  // Kutt's API has a boolean in place of the password.
  const isAbsent = /^(?:false|-)$/i.test(cell);
  if (isAbsent) notices.add(noPasswordNotice(headings, index, cell));
  return !isAbsent;
}

/** Names the first column of the field that has a value, and the later one that contradicts it. */
function conflictOf(cells: readonly string[], later: UsedColumn, { headings, used }: Columns): Problem {
  const first = used.find(({ field, index }) => field === later.field && isSet(cells[index]));
  const both = [first?.index ?? -1, later.index];
  const labels = both.map((i) => labelOf(headings, i)).join(' and ');
  return withAnswers(
    `the columns ${labels} differ`,
    both.map((i) => ignoring(headings, i)),
  );
}
