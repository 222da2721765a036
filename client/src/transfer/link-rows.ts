// SPDX-License-Identifier: Apache-2.0
// Interprets the fields of a row as links. A value that is only informative never blocks a link; one that restricts
// access does.
import type { ImportedLink } from '../api.gen.ts';
import { countOf, isNull, isOff, isSet, jsonListOf, tagsOf } from './cells.ts';
import { parseDate } from './dates.ts';
import type { DateOrder } from './dates.ts';
import { namesOf } from './link-names.ts';
import { stateOf } from './link-state.ts';
import { excerpt } from './source.ts';
import type { Fields, SourceRow } from './source.ts';

export type LinkRow =
  | {
      readonly line: number;
      readonly link: ImportedLink;
      /** The host of the short URL in the source. */
      readonly host: string | undefined;
      readonly warnings: readonly string[];
    }
  | {
      readonly line: number;
      readonly link?: undefined;
      readonly status: 'invalid' | 'skipped';
      readonly message: string;
    };

export interface RowContext {
  readonly dateOrder: DateOrder | undefined;
  readonly baseUrl: string | undefined;
}

/** Collects what is wrong with a row. Both functions return undefined, which stands in for the value. */
interface Reading extends RowContext {
  readonly warn: (message: string) => undefined;
  readonly reject: (message: string) => undefined;
}

type LinkFields = { -readonly [Name in keyof ImportedLink]?: ImportedLink[Name] | undefined };

const dateOrderHint = 'could be day/month or month/day; pass --date-order dmy or mdy';

export function linksOf({ line, fields = {}, problem, skipped }: SourceRow, context: RowContext): readonly LinkRow[] {
  if (problem !== undefined) return [{ line, status: 'invalid', message: problem }];
  if (skipped !== undefined) return [{ line, status: 'skipped', message: skipped }];
  const state = stateOf(removalOf(fields) === undefined ? fields : {});
  if (state.status !== undefined) return [{ line, ...state }];
  const [warnings, problems]: [string[], string[]] = [[], []];
  if (state.isBanned) warnings.push('imported as disabled because it is banned; enabling it makes it public');
  const link = linkOf(fields, {
    dateOrder: context.dateOrder,
    baseUrl: context.baseUrl,
    warn: (message) => void warnings.push(message),
    reject: (message) => void problems.push(message),
  });
  if (problems.length > 0) return [{ line, status: 'invalid', message: problems.join('; ') }];
  link.disabled = state.isDisabled || undefined;
  link.hasPassword = state.hasPassword || undefined;
  return namesOf(fields, (message) => warnings.push(message)).map(({ code, host }, i): LinkRow => {
    if (code === '') return { line, status: 'skipped', message: 'the short URL is the root of its domain' };
    // The total belongs to the row, so it is counted once.
    return {
      line,
      host,
      warnings,
      link: withoutUndefined({ ...link, code, clicks: i === 0 ? link.clicks : undefined }),
    };
  });
}

/** Only this product's export says how a link was removed, and that imports its tombstone. */
function removalOf({ removedAt, removalReason: reason }: Fields): ImportedLink['removalReason'] {
  return removedAt !== undefined && (reason === 'deleted' || reason === 'expired') ? reason : undefined;
}

function linkOf(fields: Fields, reading: Reading): LinkFields {
  const removalReason = removalOf(fields);
  const clicks = countIn(fields.clicks, (problem) => reading.warn(`the click total ${problem}, and was ignored`));
  const maxVisits = countIn(isOff(fields.maxVisits) ? undefined : fields.maxVisits, (problem) =>
    reading.reject(`the visit limit ${problem}`),
  );
  const usedVisits = countIn(fields.usedVisits, (problem) => reading.reject(`the number of used visits ${problem}`));
  const restriction = (text: string | undefined, name: string): string | undefined =>
    timeIn(isOff(text) ? undefined : text, reading, (problem) => reading.reject(`the ${name} ${problem}`));
  const information = (text: string | undefined, name: string): string | undefined =>
    timeIn(text, reading, (problem) => reading.warn(`the ${name} was ignored: ${problem}`));
  return {
    url: removalReason === undefined ? destinationOf(fields.url, reading) : undefined,
    title: fields.title?.replaceAll(/[^\P{Cc}\t]+/gu, ' '),
    tags: tagsOf(fields.tags),
    notes: fields.notes,
    creatorId: fields.creatorId,
    createdAt: information(fields.createdAt, 'creation date'),
    updatedAt: information(fields.updatedAt, 'modification date'),
    clicks,
    expiresAt: restriction(fields.expiresAt, 'expiry'),
    validFrom: restriction(fields.validFrom, 'start date'),
    expiredUrl: isSet(fields.expiredUrl) ? destinationOf(fields.expiredUrl, reading) : undefined,
    // Hashes of other products cannot be verified here. Without one, the cluster disables the link.
    passwordHash: fields.passwordHash?.startsWith('scrypt$14$') === true ? fields.passwordHash : undefined,
    maxVisits,
    // Other products count every click towards the limit.
    usedVisits: usedVisits ?? (maxVisits === undefined ? undefined : clicks),
    forwardQuery: isSet(fields.forwardQuery) || undefined,
    rules: listIn(fields.rules, 'rules', reading),
    removalReason,
    removedAt: removalReason && restriction(fields.removedAt, 'removal date'),
    history: listIn(fields.history, 'history', reading),
  };
}

function withoutUndefined(fields: LinkFields): ImportedLink {
  const link: Record<string, unknown> = {};
  for (const name of Object.keys(fields) as (keyof LinkFields)[])
    if (fields[name] !== undefined) link[name] = fields[name];
  return link;
}

function destinationOf(cell: string | undefined, { baseUrl, warn, reject }: Reading): string | undefined {
  const text = cell?.trim();
  if (text === undefined) return reject('the row has no destination');
  if (text.includes('\uFFFD')) return reject('the destination has a damaged character; check --encoding');
  if (text.startsWith('/'))
    return baseUrl !== undefined && URL.canParse(text, baseUrl)
      ? new URL(text, baseUrl).href
      : reject(`the destination ${excerpt(text)} is only a path; pass --base-url`);
  if (!/^[\p{L}\d-]+(?:\.[\p{L}\d-]+)+(?::\d+)?(?:[/?#]|$)/u.test(text) || /^[\d.]+$/.test(text)) return text;
  warn('the destination has no scheme, so https:// was added');
  return `https://${text}`;
}

function timeIn(text: string | undefined, { dateOrder }: RowContext, fail: Reading['warn']): string | undefined {
  if (text === undefined || isNull(text)) return undefined;
  const ms = parseDate(text.normalize('NFKC').trim(), dateOrder);
  if (typeof ms === 'number' && ms >= 0) return new Date(ms).toISOString();
  return fail(`${excerpt(text)} ${ms === 'ambiguous' ? dateOrderHint : 'is not a date from 1970 on'}`);
}

function countIn(text: string | undefined, fail: Reading['warn']): number | undefined {
  if (text === undefined || isNull(text)) return undefined;
  return countOf(text) ?? fail(`${excerpt(text)} is not a whole number`);
}

/** The cluster validates the items. */
function listIn(text: string | undefined, name: string, { warn }: Reading): readonly never[] | undefined {
  if (!isSet(text)) return undefined;
  return (jsonListOf(text) as never[] | undefined) ?? warn(`the field ${name} was ignored: it is not a JSON array`);
}
