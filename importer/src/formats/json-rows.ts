// SPDX-License-Identifier: Apache-2.0
// Reads JSON objects as the rows of a table. The first ones decide the columns, and each keeps its own further keys.
import { choicesIn, columnsOf, rowOf } from '../columns/columns.ts';
import type { Columns } from '../columns/columns.ts';
import { inferColumns } from '../columns/infer-columns.ts';
import type { InferredColumns } from '../columns/infer-columns.ts';
import { pathCode } from '../fields/link-names.ts';
import { restrictions } from '../fields/restrictions.ts';
import { flatMapped } from '../model/flat-mapped.ts';
import { isHeadingOf, nameFields, normalizeHeading } from '../model/headings.ts';
import type { Field } from '../model/headings.ts';
import { readAs } from '../model/questions.ts';
import type { Question } from '../model/questions.ts';
import { excerpt, isObject } from '../model/source.ts';
import type { Entry, Notices, ReadOptions, SourceRow } from '../model/source.ts';
import { linkListsOf, scalarText } from './json-entries.ts';
import type { Pages } from './pages.ts';

const shapesMax = 1000;
const keysMax = 500;
const depthMax = 3;
const ownNames = /^(?:(?:short|custom)?code|keyword|slashtag|backhalf|short(?:url|link)?|bitlink|tinyurl)$/;

/** A line has a link, or a page of them. Its value is undefined if it is neither. */
export function entriesOfLine(text: string, line: number, notices: Notices, pages?: Pages): readonly Entry[] {
  return entriesInLine(text, line, { notices, pages });
}

interface LineContext extends Pick<ReadOptions, 'sheet'> {
  readonly notices: Notices;
  readonly pages?: Pages | undefined;
}

/** Like `entriesOfLine`, but can select a list of each page. */
export function entriesInLine(text: string, line: number, { notices, pages, sheet }: LineContext): readonly Entry[] {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return [{ line, value: undefined }];
  }
  if (!isJsonLine(value)) return [{ line, value: undefined }];
  if (Array.isArray(value) && value.length === 0) {
    pages?.add(value, []);
    return [];
  }
  const isPage = Object.entries(value).some(
    ([key, inner]) => typeof inner === 'object' && key !== 'tags' && inner !== null,
  );
  const lists = isPage || Array.isArray(value) ? linkListsOf(value, notices, sheet) : [];
  if (lists.length === 0) return [{ line, value }];
  pages?.add(value, lists);
  return lists.flatMap(({ items, isKeyed }) => items.map(([, item]) => ({ line, value: item, isKeyed })));
}

export function isJsonLine(value: unknown): value is object {
  return Array.isArray(value) ? value.every(isObject) : isObject(value);
}

/** A nested key is joined to its parent's with a period. The items of an array, and a lone URL, have no keys. */
function recordOf(value: unknown): readonly (readonly [key: string, value: unknown])[] {
  if (isObject(value)) return flattened(value, '', depthMax);
  return (Array.isArray(value) ? (value as unknown[]) : [value]).map((item) => ['', item]);
}

function flattened(
  object: Readonly<Record<string, unknown>>,
  prefix: string,
  depth: number,
): ReturnType<typeof recordOf> {
  return flatMapped(Object.entries(object), ([key, value]) =>
    isObject(value) && depth > 0 && !isOpaque(key)
      ? flattened(value, `${prefix}${key}.`, depth - 1)
      : [[prefix + key, value] as const],
  );
}

/** A restriction in an unknown form, such as MongoDB's `{"$date": …}`, must reject its row. */
function isOpaque(key: string): boolean {
  const name = normalizeHeading(key);
  return (
    name === 'rules' ||
    isHeadingOf('countryUrls', name) ||
    Object.values(restrictions).some((pattern) => pattern.test(name))
  );
}

/** A list of texts ends with a comma, which marks the comma as its only separator. */
function textOf(value: unknown): string {
  if (Array.isArray(value) && value.every((item) => typeof item === 'string'))
    return value.map((item) => `${item},`).join('');
  if (typeof value === 'object' && value !== null) return serialized(value);
  return scalarText(value);
}

function serialized(value: object): string {
  try {
    return JSON.stringify(value);
  } catch {
    return '[nested too deeply';
  }
}

export function jsonLayout(sample: readonly Entry[], options: ReadOptions): InferredColumns {
  const records = sample.flatMap(({ value }) => (value === undefined ? [] : [recordOf(value).slice(0, keysMax)]));
  const keys = [...new Set(records.flat().map(([key]) => key))].slice(0, keysMax);
  // An optional key may first appear in a later object.
  for (const [field, column] of Object.entries(options.columns ?? {}))
    if (!['url', ...nameFields].includes(field) && choicesIn(keys, options).chosen[field as Field] === -2)
      keys.push(column);
  const isUnnamed = keys.join() === '';
  const headings = isUnnamed
    ? Array.from({ length: Math.max(0, ...records.map(({ length }) => length)) }, () => '')
    : keys;
  const rows = records.map((record) => {
    const values = new Map(record);
    return headings.map((key, i) => textOf(isUnnamed ? record[i]?.[1] : values.get(key)));
  });
  const layout = inferColumns(headings, rows, choicesIn(headings, options));
  const isDecided = nameFields.some((field) => options.columns?.[field] !== undefined);
  const doubt = isDecided ? undefined : sample.map((entry) => keyDoubtOf(entry, headings, options)).find(Boolean);
  return { ...layout, doubt: doubt ?? layout.doubt };
}

/** The key of a link is a database ID if one of the link's fields can only hold its code or short URL. */
function mayKeyBeCode({ value, isKeyed = false }: Entry, { ignore = [] }: ReadOptions): boolean {
  const isOwnName = ([heading, text]: readonly [string, unknown]): boolean =>
    ownNames.test(normalizeHeading(heading)) && !/^(?:30\d)?$/.test(textOf(text)) && !ignore.includes(heading);
  return isKeyed && !recordOf(value).some(isOwnName);
}

/** If the key of a link may be its code, another name in the link, such as a slug, must agree with it. */
function keyDoubtOf(entry: Entry, headings: readonly string[], options: ReadOptions): Question | undefined {
  const { ignore = [] } = options;
  const [[name, key] = ['', ''], ...others] = mayKeyBeCode(entry, options) ? recordOf(entry.value) : [];
  const [rival] =
    others.find(([heading, text]) => {
      const isName = !isHeadingOf('url', heading) && nameFields.some((field) => isHeadingOf(field, heading));
      const agrees = `/${pathCode(textOf(text))}`.endsWith(`/${pathCode(textOf(key))}`);
      return isName && textOf(text) !== '' && !agrees && !ignore.includes(heading);
    }) ?? [];
  if (!rival) return undefined;
  return {
    text: `cannot tell whether the column ${excerpt(name)} or ${excerpt(rival)} holds the code`,
    answers: [name, rival].map((heading) => readAs('code', headings, headings.indexOf(heading))),
  };
}

export function jsonRows(layout: InferredColumns, options: ReadOptions, notices: Notices): (entry: Entry) => SourceRow {
  // The numbers of columns refer to the layout, and each object has its own order.
  const named = (column: string): string => (/^\d+$/.test(column) && layout.headings[Number(column) - 1]) || column;
  const inferred = Object.entries(layout.inferred).map(([field, index]) => [field, String(index + 1)] as const);
  const columns = Object.fromEntries(
    [...Object.entries(options.columns ?? {}), ...inferred].map(([field, column]) => [field, named(column)]),
  );
  const choices = { columns, ignore: options.ignore?.map(named) };
  const notCodes = new Set(
    layout.unused.flatMap(({ index, mayBeCode }) => (mayBeCode ? [] : [layout.headings[index]])),
  );
  const columnsFor = (keys: readonly string[], isKeyed: boolean): Columns => {
    const { chosen, ignored } = choicesIn(keys, choices);
    const hasKeyAsCode =
      isKeyed && chosen.code === undefined && !ignored.includes(0) && !Object.values(chosen).includes(0);
    if (hasKeyAsCode) notices.add('the keys of the object were read as codes');
    // The first objects may omit the optional fields of a campaign.
    const isCampaign = layout.isCampaign || ['source', 'medium'].every((key) => keys.includes(key));
    const own = columnsOf(keys, { chosen: hasKeyAsCode ? { ...chosen, code: 0 } : chosen, ignored, isCampaign });
    return {
      ...own,
      unused: own.unused.map((one) => (notCodes.has(keys[one.index]) ? { ...one, mayBeCode: false } : one)),
    };
  };
  const shapes = new Map<string, Columns>();
  return (entry) => {
    const { line, value, skipped, sourceStatus } = entry;
    if (skipped !== undefined) return { line, skipped };
    if (value === undefined || value === null) return { line, problem: 'the line is not a JSON object' };
    const record = recordOf(value);
    if (record.length > keysMax) return { line, problem: `the object has more than ${keysMax} fields` };
    const keys = record.map(([key]) => key);
    const isKeyed = mayKeyBeCode(entry, options);
    const shape = JSON.stringify([isKeyed, keys]);
    const own = shapes.get(shape) ?? columnsFor(keys, isKeyed);
    if (shapes.size < shapesMax && shape.length < 2000) shapes.set(shape, own);
    for (const [name, index = -1] of Object.entries({
      code: own.mapping.code,
      'external ID': own.mapping.externalId,
    })) {
      const identifier = record[index]?.[1];
      if (typeof identifier === 'number' && !Number.isSafeInteger(identifier))
        return { line, problem: `the ${name} is a number that may have lost digits; put it in quotes` };
    }
    const cells = record.map(([, item]) => textOf(item));
    const row = rowOf(line, cells, own, notices);
    return sourceStatus === undefined ? row : { ...row, sourceStatus };
  };
}
