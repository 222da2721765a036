// SPDX-License-Identifier: Apache-2.0
// Interprets the fields of a row as links. A value that is only informative never blocks a link; one that restricts
// access does.
import type { ImportedLink } from '@shortlink/client/api.gen.ts';
import { booleanOptionNames } from '@shortlink/client/boolean-options.gen.ts';
import type { BooleanOptionName } from '@shortlink/client/boolean-options.gen.ts';
import { publicAttributeNames, publicAttributes } from '@shortlink/client/link-attributes.gen.ts';
import type { ExportedAttributeName, PublicAttributeName } from '@shortlink/client/link-attributes.gen.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import { variantRules } from '../fields/ab-variants.ts';
import { withCampaign, withPath } from '../fields/campaigns.ts';
import { parseDate, precisionOf } from '../fields/dates.ts';
import { destinationOf, relativeProblem } from '../fields/destinations.ts';
import type { DestinationContext } from '../fields/destinations.ts';
import { namesOf, pathCode } from '../fields/link-names.ts';
import type { LinkName } from '../fields/link-names.ts';
import { stateOf } from '../fields/link-state.ts';
import type { LinkState } from '../fields/link-state.ts';
import { keptStatus } from '../fields/source-status.ts';
import type { StatusPolicy } from '../fields/source-status.ts';
import type { TimeZone } from '../fields/time-zone.ts';
import { countOf, isNull, isOff, isSet, jsonListOf, literalTagsOf, startsWithHost, tagsOf } from '../model/cells.ts';
import { advised, withoutField } from '../model/messages.ts';
import type { Message, Problem } from '../model/messages.ts';
import { excerpt, isObject } from '../model/source.ts';
import type { Fields, ReadOptions, SourceRow } from '../model/source.ts';

export type LinkRow =
  | {
      readonly line: number;
      /** Its `url` is a path if the destination is relative to an unknown site. */
      readonly link: ImportedLink;
      /** The host of the short URL in the source. */
      readonly host: string | undefined;
      /** The same array for all links of a source row that has several names. */
      readonly names?: readonly LinkName[] | undefined;
      /** Whether the first segment of the code could be a host instead. */
      readonly mayStartWithHost?: boolean;
      /** Whether the owner is a creator ID from this product's export, and not a name. */
      readonly hasExactOwner?: boolean;
      readonly hasOwnerId?: SourceRow['hasOwnerId'];
      /** Whether the code is the whole path of a short URL. */
      readonly isRequestPath?: boolean;
      readonly warnings: readonly Message[];
      readonly guesses?: SourceRow['guesses'];
      readonly raw?: SourceRow['raw'];
      readonly isOwnExport?: boolean | undefined;
      readonly isFromProduct?: boolean | undefined;
      /** Other creator IDs that an earlier import may have chosen for the owner in the file. */
      readonly formerCreatorIds?: readonly string[];
      /** The tags as an earlier import may have read them. */
      readonly formerTags?: readonly string[] | undefined;
      /** Set if a reference to another link became an alias. This row replaces it if the cluster rejects the alias. */
      readonly copy?: LinkRow;
      readonly fallback?: SourceRow['fallback'];
    }
  | {
      readonly line: number;
      readonly link?: undefined;
      readonly status: 'invalid' | 'skipped';
      readonly message: Message;
      /** The codes and the external ID of a live row that is invalid, which a deleted row must leave to it. */
      readonly wanted?: readonly Pick<ImportedLink, 'code' | 'externalId'>[];
    };

export interface RowContext extends StatusPolicy, Pick<ReadOptions, 'dateOrder' | 'baseUrl' | 'forwardQuery'> {
  /** Whether the source forwards the query of links that do not say otherwise. */
  readonly forwardsQuery?: boolean | undefined;
  readonly isOwnExport?: boolean | undefined;
  /** Whether the file is recognized as that of another shortener. */
  readonly isFromProduct?: boolean | undefined;
  /** Returns the time zone of start and end dates that have none. */
  readonly zoneOf: (precision: 'day' | 'clock') => TimeZone | undefined;
}

/** Collects what is wrong with a row. `warn` and `reject` return undefined, which stands in for the value. */
interface Reading extends DestinationContext, Pick<RowContext, 'dateOrder' | 'zoneOf'> {}

type Fail = Reading['warn' | 'reject'];

/** `linkOf` must name each of these, so that a new one cannot be dropped silently. */
type OtherAttributeName = Exclude<ExportedAttributeName, PublicAttributeName | BooleanOptionName>;

type LinkFields = { -readonly [Name in keyof ImportedLink]?: ImportedLink[Name] | undefined };

/** As in the console's form, an end date lasts until 23:59. */
const endOfDayMs = (23 * 60 + 59) * minuteMs;
export const fixedQueryWarning =
  "a visitor cannot override the destination's query parameters, although the source may have allowed it";

export function linksOf(row: SourceRow, context: RowContext): readonly LinkRow[] {
  const { line, problem, skipped, warning, isExact = false } = row;
  const fields = withTombstone(row);
  if (problem !== undefined) return [invalidRow(line, problem, row.readable ?? {})];
  if (skipped !== undefined) return [{ line, status: 'skipped', message: skipped }];
  const state = stateOf(removalOf(fields) === undefined ? fields : {});
  if (state.status === 'skipped') return [{ line, status: state.status, message: state.message }];
  if (state.status === 'invalid') return [invalidRow(line, state.message, fields)];
  const warnings: Message[] = warning === undefined ? [] : [warning];
  const problems: Message[] = [];
  const warn = (message: Message): undefined => void warnings.push(message);
  const names = namesOf(fields, warn);
  const { dateOrder, baseUrl, zoneOf } = context;
  const reject = (message: Message): undefined => void problems.push(message);
  const reading = { name: names[0], dateOrder, zoneOf, baseUrl, isExact, warn, reject };
  if (!isExact) checkIdentifiers(names, fields, reading);
  const link = state.status === undefined ? linkOf(fields, reading) : deletedLinkOf(fields, reading);
  if (problems.length > 0) return [invalidRow(line, problems, fields)];
  if (state.status === undefined) addBehavior(link, { row, state, context }, warn);
  // A spreadsheet marks a link as expired without a date, and a shortener does so when its visits are used up.
  if (state.status === undefined && state.isExpired && !isPast(link.expiresAt)) {
    link.expiresAt = undefined;
    link.removalReason = 'expired';
  }
  if (link.removalReason !== undefined && (names[0]?.code ?? link.externalId) === undefined)
    return [{ line, status: 'skipped', message: `the link is ${link.removalReason}` }];
  const counted = customOrFirst(names);
  return names.map((name): LinkRow => {
    const { code, host, path = '' } = name;
    if (code === '') return { line, status: 'skipped', message: 'the short URL is the root of its domain' };
    if (code?.includes('@') === true)
      return {
        line,
        status: link.removalReason === 'deleted' ? 'skipped' : 'invalid',
        message: `the code ${excerpt(code)} cannot contain "@"`,
      };
    const mayStartWithHost =
      !isExact && host === undefined && path.includes('/') && (startsWithHost(path) || path.startsWith('go/'));
    const own = withoutUndefined(link);
    if (code !== undefined) own.code = code;
    // The total is counted once. In an update, the 0 clears the total that another name of the row has.
    if (name !== counted && own.clicks !== undefined) own.clicks = 0;
    return {
      line,
      host,
      names: names.length > 1 ? names : undefined,
      mayStartWithHost,
      hasExactOwner: isExact,
      hasOwnerId: row.hasOwnerId,
      isRequestPath: path.startsWith('/') && pathCode(path) === code,
      warnings,
      guesses: row.guesses,
      formerTags: formerTagsOf(fields.tags, link.tags),
      raw: row.raw,
      // Each line of JSON has its own columns. The rules of a web server are exact too, but have none.
      isOwnExport: context.isOwnExport === true || (isExact && row.raw !== undefined) || 'removalReason' in fields,
      isFromProduct: context.isFromProduct,
      link: own,
    };
  });
}

function formerTagsOf(cell: string | undefined, tags: ImportedLink['tags']): readonly string[] | undefined {
  if (cell === undefined || tags === undefined || !/^\s*[[{]/.test(cell)) return undefined;
  const former = literalTagsOf(cell);
  return JSON.stringify(former) === JSON.stringify(tags) ? undefined : former;
}

function invalidRow(line: number, message: Message, fields: Fields): LinkRow {
  if (stateOf(fields).status === 'deleted') return { line, status: 'invalid', message };
  const { externalId } = fields;
  const wanted = namesOf(fields, () => undefined).map(({ code }) => withoutUndefined({ code, externalId }));
  return { line, status: 'invalid', message, wanted };
}

interface LiveSource {
  readonly row: SourceRow;
  readonly state: Extract<LinkState, { readonly isBanned: boolean }>;
  readonly context: RowContext;
}

/** Adds what depends on the state of the row, and on the product that wrote it. */
function addBehavior(link: LinkFields, { row, state, context }: LiveSource, warn: Reading['warn']): void {
  // Only this product's export restores a block, because only an administrator can remove one.
  if (state.isBanned && row.isExact === true) link.blocked = true;
  else if (state.isBanned) warn('imported as disabled because it is banned; enabling it makes it public');
  addCampaign(link, row, warn);
  if (state.isDisabled) link.disabled = true;
  if (state.hasPassword) link.hasPassword = true;
  link.forwardQuery = forwardsQuery(row.fields ?? {}, context) || undefined;
  link.redirectStatus ??= keptStatus(row, link, context, warn);
  const isInherited =
    context.forwardQuery === undefined && context.isOwnExport !== true && link.urlTemplate === undefined;
  if (isInherited && link.forwardQuery === true && /^[^?#]*\?[^#]/.test(link.url ?? '')) warn(fixedQueryWarning);
}

/** A deleted row keeps only what identifies its link, so no other cell can stop it from reserving its code. */
function deletedLinkOf(fields: Fields, reading: Reading): LinkFields {
  const timeOf = (text: string | undefined): string | undefined =>
    /\d{4}/.test(text ?? '') ? timeIn(text, reading, () => undefined) : undefined;
  return {
    creatorId: fields.creatorId,
    externalId: fields.externalId,
    createdAt: timeOf(fields.createdAt),
    updatedAt: timeOf(fields.updatedAt),
    removalReason: 'deleted',
    removedAt: timeOf(fields.removedAt ?? fields.deleted),
  };
}

/** A spreadsheet saves a long number as `5.50123E+12`, which other rows may share. */
function checkIdentifiers(names: readonly LinkName[], fields: Fields, { reject }: Reading): void {
  if (isDamaged(fields.code) || isDamaged(fields.shortUrl) || isDamaged(fields.customLink))
    reject(advised('the code has a damaged character', 'encoding'));
  for (const [name, text = ''] of Object.entries({ code: names[0]?.code, 'external ID': fields.externalId }))
    if (/^-?\d(?:[.,]\d+)?e\+\d+$/i.test(text.trim()))
      reject(`the ${name} ${excerpt(text)} is a number that may have lost digits; save its column as text`);
}

/** Invalid bytes have become U+FFFD if the encoding was declared, or if the file is an SQL dump. */
function checkCharacters(fields: Fields, { reject }: Reading): void {
  if (publicAttributeNames.some((name) => isDamaged(fields[name])))
    reject(advised('the title, tags or another text has a damaged character', 'encoding'));
}

function isDamaged(text: string | undefined): boolean {
  return text?.includes('\uFFFD') === true;
}

function isPast(time: string | undefined): time is string {
  return time !== undefined && Date.parse(time) <= Date.now();
}

function customOrFirst(names: readonly LinkName[]): LinkName | undefined {
  return names.find(({ isCustom }) => isCustom) ?? names[0];
}

function addCampaign(link: LinkFields, row: SourceRow, warn: Reading['warn']): void {
  const tagged = (url: string): string => withCampaign(url, row, warn);
  link.url &&= tagged(link.url);
  link.expiredUrl &&= tagged(link.expiredUrl);
  link.urlTemplate &&= tagged(link.urlTemplate);
  // The cluster reports a malformed rule.
  link.rules &&= link.rules.map((rule) =>
    isObject(rule) && typeof rule.url === 'string' ? { ...rule, url: tagged(rule.url) } : rule,
  );
}

function forwardsQuery({ forwardQuery, dropQuery }: Fields, context: RowContext): boolean {
  const byDefault = context.forwardsQuery === true && !isSet(dropQuery);
  return context.forwardQuery ?? (forwardQuery === undefined ? byDefault : isSet(forwardQuery));
}

/** In this product's CSV, an expired link that has lost its fields has only a code and a past expiry. */
function withTombstone({ fields = {}, isExact = false }: SourceRow): Fields {
  const { url, creatorId, expiresAt } = fields;
  const isTombstone = isExact && (url ?? creatorId) === undefined && isPast(expiresAt);
  return isTombstone ? { ...fields, removalReason: 'expired', removedAt: expiresAt } : fields;
}

/** Only this product's export says how a link was removed, and that imports its tombstone. */
function removalOf({ removedAt, removalReason: reason }: Fields): ImportedLink['removalReason'] {
  return removedAt !== undefined && (reason === 'deleted' || reason === 'expired') ? reason : undefined;
}

function linkOf(fields: Fields, reading: Reading): LinkFields {
  if (!reading.isExact) checkCharacters(fields, reading);
  const removalReason = removalOf(fields);
  const clicks = countIn(fields.clicks, 'the click total', reading.warn, ', and was ignored');
  const maxVisits = countIn(isOff(fields.maxVisits) ? undefined : fields.maxVisits, 'the visit limit', reading.reject);
  const usedVisits = countIn(fields.usedVisits, 'the number of used visits', reading.reject);
  // A spread would make V8 add each later property separately, which takes several times as long.
  const link: LinkFields & Record<OtherAttributeName, unknown> = {
    url:
      removalReason === undefined
        ? destinationOf(fields.url && withPath(fields.url, fields.appendedPath), reading)
        : undefined,
    creatorId: fields.creatorId,
    createdAt: informativeTimeIn(fields.createdAt, 'creation date', reading),
    updatedAt: informativeTimeIn(fields.updatedAt, 'modification date', reading),
    clicks,
    expiresAt: restrictingTimeIn(fields.expiresAt, 'expiry', reading, endOfDayMs),
    validFrom: restrictingTimeIn(fields.validFrom, 'start date', reading, 0),
    expiredUrl: furtherUrlIn(fields.expiredUrl, reading),
    // Hashes of other products cannot be verified here. Without one, the cluster disables the link.
    passwordHash: fields.passwordHash?.startsWith('scrypt$14$') === true ? fields.passwordHash : undefined,
    maxVisits,
    // Other products count every click towards the limit.
    usedVisits: usedVisits ?? (maxVisits === undefined ? undefined : clicks),
    urlTemplate: templateIn(fields.urlTemplate, reading),
    rules: withVariants(rulesOf(fields, reading), fields, reading),
    redirectStatus: redirectStatusIn(fields.redirectStatus, reading),
    removalReason,
    removedAt: removalReason && restrictingTimeIn(fields.removedAt, 'removal date', reading),
    history: listIn(fields.history, reading.warn, 'the field history was ignored: it is not a JSON array'),
  };
  addDescriptions(link, fields);
  // This product's export writes its tags as they are.
  if (reading.isExact && fields.tags !== undefined) link.tags = literalTagsOf(fields.tags);
  for (const name of booleanOptionNames) if (isSet(fields[name])) link[name] = true;
  // A visit limit would otherwise turn the confirmation on.
  if (maxVisits !== undefined && fields.confirmVisit !== undefined) link.confirmVisit ??= false;
  return link;
}

const descriptionReaders = {
  line: (cell: string) => cell.replace(/[^\P{Cc}\t]+/gu, ' '),
  text: (cell: string) => cell,
  labels: tagsOf,
};

function addDescriptions(link: Partial<Record<PublicAttributeName, unknown>>, fields: Fields): void {
  for (const name of publicAttributeNames) {
    const cell = fields[name];
    if (cell !== undefined) link[name] = descriptionReaders[publicAttributes[name].kind](cell);
  }
}

function withoutUndefined(fields: LinkFields): { -readonly [Name in keyof ImportedLink]: ImportedLink[Name] } {
  const link: Record<string, unknown> = {};
  for (const name in fields) {
    const value = fields[name as keyof LinkFields];
    if (value !== undefined) link[name] = value;
  }
  return link;
}

function furtherUrlIn(text: string | undefined, reading: Reading): string | undefined {
  const url = isSet(text) ? destinationOf(text, reading) : undefined;
  return url?.startsWith('/') === true ? reading.reject(relativeProblem(url)) : url;
}

/** The number may be followed by its name, as in "301 Moved Permanently". */
function redirectStatusIn(text: string | undefined, { reject }: Reading): number | undefined {
  if (text === undefined || isNull(text)) return undefined;
  const [, status] = /^(30[12378])(?:\.0)?\D*$/.exec(text.normalize('NFKC').trim()) ?? [];
  const problem = `the redirect status ${excerpt(text)} is not 301, 302, 303, 307 or 308`;
  return status ? Number(status) : reject({ text: problem, remedies: [withoutField('redirectStatus')] });
}

function templateIn(text: string | undefined, reading: Reading): string | undefined {
  if (text === undefined || !isSet(text)) return undefined;
  if (URL.canParse(text)) return text;
  // Resolving a relative URL encodes its braces. Any warning would repeat that of the destination.
  return furtherUrlIn(text, { ...reading, warn: () => undefined })?.replaceAll(/%7B(path|[1-9])%7D/g, '{$1}');
}

function withVariants(rules: ImportedLink['rules'], fields: Fields, reading: Reading): ImportedLink['rules'] {
  if (fields.variants === undefined && fields.splitUrl === undefined) return rules;
  const variants = variantRules(fields, {
    ...reading,
    urlOf: (text) => furtherUrlIn(text, reading),
    timeOf: (text) => timeIn(text, reading, (problem) => reading.reject(about('the end of the A/B test', problem))),
  });
  return variants.length === 0 ? rules : [...(rules ?? []), ...variants];
}

const malformedRules: Problem = { text: 'the rules are not a JSON array', remedies: [withoutField('rules')] };

function rulesOf({ rules, iosUrl, androidUrl, countryUrls }: Fields, reading: Reading): ImportedLink['rules'] {
  const listed = listIn(rules, reading.reject, malformedRules)?.map((rule: unknown) => {
    const isRelative = isObject(rule) && typeof rule['url'] === 'string' && !URL.canParse(rule['url']);
    return (isRelative ? { ...rule, url: furtherUrlIn(String(rule['url']), reading) } : rule) as never;
  });
  if (iosUrl === undefined && androidUrl === undefined && countryUrls === undefined) return listed;
  const [byCountry] = isSet(countryUrls) ? (jsonListOf(`[${countryUrls}]`) ?? []) : [{}];
  if (!isObject(byCountry) || !Object.values(byCountry).every((url) => typeof url === 'string'))
    return reading.reject(
      advised('the column "geo" may restrict the link', { ignore: ['geo'] }, 'to import the link without it'),
    );
  const variants = [
    ...Object.entries({ ios: iosUrl, android: androidUrl }).map(
      ([device, text]) => [{ devices: [device] }, text] as const,
    ),
    ...Object.entries(byCountry).map(([country, text]) => [{ countries: [country] }, String(text)] as const),
  ].flatMap(([condition, text]) => {
    // A report of visits has the same headings for its counts.
    const url = countOf(text ?? '') === undefined ? furtherUrlIn(text, reading) : undefined;
    return url === undefined ? [] : [{ ...condition, url }];
  });
  return variants.length === 0 ? listed : [...(listed ?? []), ...variants];
}

function about(subject: string, problem: Problem): Problem {
  return { ...problem, text: `${subject} ${problem.text}` };
}

function informativeTimeIn(text: string | undefined, name: string, reading: Reading): string | undefined {
  if (text === undefined) return undefined;
  return timeIn(text, reading, (problem) => reading.warn(about(`the ${name} was ignored:`, problem)));
}

function restrictingTimeIn(
  text: string | undefined,
  name: string,
  reading: Reading,
  timeOfDayMs?: number,
): string | undefined {
  if (text === undefined || isOff(text)) return undefined;
  return timeIn(text, reading, (problem) => reading.reject(about(`the ${name}`, problem)), timeOfDayMs);
}

/** With `timeOfDayMs`, the text is in the user's time zone unless it has its own, and a bare date gets that time. */
function timeIn(
  text: string | undefined,
  { dateOrder, zoneOf }: Reading,
  fail: (problem: Problem) => undefined,
  timeOfDayMs?: number,
): string | undefined {
  if (text === undefined || isNull(text)) return undefined;
  const date = text.normalize('NFKC').trim();
  const ms = parseDate(date, dateOrder);
  if (ms === 'ambiguous') return fail(advised(`${excerpt(text)} could be day/month or month/day`, 'dateOrder'));
  if (typeof ms !== 'number' || ms < 0) return fail({ text: `${excerpt(text)} is not a date from 1970 on` });
  if (timeOfDayMs === undefined) return new Date(ms).toISOString();
  const precision = precisionOf(date);
  if (precision === 'instant') return new Date(ms).toISOString();
  const clockMs = precision === 'day' ? ms + timeOfDayMs : ms;
  const instantMs = zoneOf(precision)?.instantOf(clockMs) ?? clockMs;
  // Exports write 1970-01-01 and 9999-12-31 for "always" and "never", which must stay within the valid range.
  return new Date(Math.min(Math.max(instantMs, 0), Date.UTC(10_000, 0) - 1)).toISOString();
}

function countIn(text: string | undefined, subject: string, fail: Fail, outcome = ''): number | undefined {
  if (text === undefined || isNull(text)) return undefined;
  return countOf(text) ?? fail(`${subject} ${excerpt(text)} is not a whole number${outcome}`);
}

/** The cluster validates the items. */
function listIn(text: string | undefined, fail: Fail, problem: Message): readonly never[] | undefined {
  return isSet(text) ? ((jsonListOf(text) as never[] | undefined) ?? fail(problem)) : undefined;
}
