// SPDX-License-Identifier: Apache-2.0
// Interprets the fields of a row as links. A value that is only informative never blocks a link; one that restricts
// access does.
import type { ImportedLink } from '../api.gen.ts';
import { parseDate } from './dates.ts';
import type { DateOrder } from './dates.ts';
import { excerpt } from './source.ts';
import type { SourceRow } from './source.ts';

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

type Fields = NonNullable<SourceRow['fields']>;
type Warn = (message: string) => undefined;

const isNull = (text = ''): boolean => /^(?:|-|null|none|n\/a|nan|never|\\n|000[01]-0[01]-0[01].*)$/i.test(text);
const isSet = (text = ''): boolean => !isNull(text) && !/^(?:0|0\.0|f|false|n|no|off)$/i.test(text);
const dateOrderHint = 'could be day/month or month/day; pass --date-order dmy or mdy';

/** A Bitly row with a custom link has two codes. */
export function linksOf({ line, fields = {}, problem, skipped }: SourceRow, context: RowContext): readonly LinkRow[] {
  const invalid = (message: string): LinkRow[] => [{ line, status: 'invalid', message }];
  if (problem !== undefined) return invalid(problem);
  const reason =
    skipped ??
    (/^(?:deleted|removed|expired)$/i.test(fields.status ?? '')
      ? `the link is ${fields.status?.toLowerCase()}`
      : undefined);
  if (reason !== undefined) return [{ line, status: 'skipped', message: reason }];
  const warnings: string[] = [];
  const warn: Warn = (message) => void warnings.push(message);
  if (fields.url === undefined) return invalid('the row has no destination');
  if (fields.url.includes('\uFFFD')) return invalid('the destination has a damaged character; check --encoding');
  const url = destinationOf(fields.url.trim(), context.baseUrl, warn);
  if (url === undefined) return invalid(`the destination ${excerpt(fields.url)} is only a path; pass --base-url`);
  const expiry = isSet(fields.expiresAt) ? parseDate(fields.expiresAt ?? '', context.dateOrder) : null;
  if (expiry === undefined || expiry === 'ambiguous')
    return invalid(
      `the expiry ${excerpt(fields.expiresAt ?? '')} ${expiry === undefined ? 'is not a date' : dateOrderHint}`,
    );
  const link = withoutUndefined({
    url,
    title: fields.title?.replaceAll(/[^\P{Cc}\t]+/gu, ' '),
    tags: tagsOf(fields.tags),
    notes: fields.notes,
    creatorId: fields.creatorId,
    createdAt: creationOf(fields.createdAt, context.dateOrder, warn),
    expiresAt: expiry === null ? undefined : new Date(expiry).toISOString(),
    disabled: isRestricted(fields, context, warn) || undefined,
  });
  const clicks = clicksOf(fields.clicks?.normalize('NFKC'), warn);
  return namesOf(fields).map(({ code, host }, i): LinkRow => {
    if (code === '') return { line, status: 'skipped', message: 'the short URL is the root of its domain' };
    // The total belongs to the row, so it is counted once.
    return {
      line,
      host,
      warnings,
      link: { ...link, ...withoutUndefined({ code, clicks: i === 0 ? clicks : undefined }) },
    };
  });
}

function withoutUndefined<T extends object>(object: T): { [K in keyof T]: Exclude<T[K], undefined> } {
  return Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined)) as never;
}

function destinationOf(text: string, baseUrl: string | undefined, warn: Warn): string | undefined {
  if (text.startsWith('/'))
    return baseUrl !== undefined && URL.canParse(text, baseUrl) ? new URL(text, baseUrl).href : undefined;
  if (!/^[\p{L}\d-]+(?:\.[\p{L}\d-]+)+(?::\d+)?(?:[/?#]|$)/u.test(text) || /^[\d.]+$/.test(text)) return text;
  warn('the destination has no scheme, so https:// was added');
  return `https://${text}`;
}

function namesOf({
  code,
  shortUrl,
  customLink = '',
  domain,
}: Fields): readonly { code?: string; host: string | undefined }[] {
  const short = shortUrl === undefined ? undefined : splitShortUrl(shortUrl);
  const given =
    code === undefined
      ? undefined
      : code.includes('://')
        ? splitShortUrl(code)
        : { code: pathCode(code), host: undefined };
  // A spreadsheet turns the code 007 into 7, but leaves the short URL intact.
  const isIntact =
    given !== undefined &&
    (short === undefined || !/^[\d.,E+]+$/.test(given.code) || `/${short.code}`.endsWith(`/${given.code}`));
  const main = isIntact ? given : short;
  const host = short?.host ?? given?.host ?? (/^\d+$/.test(domain ?? '') ? `domain ${domain}` : domain);
  const custom = customLink.split(/[\s,;|]+/).flatMap((text) => (isNull(text) ? [] : [splitShortUrl(text)]));
  const others = custom.filter((one) => one.code !== main?.code);
  return main === undefined && others.length > 0 ? others : [{ ...main, host }, ...others];
}

/** A short URL may lack its scheme, or be only a path. */
function splitShortUrl(text: string): { code: string; host: string | undefined } {
  const [, scheme, host = '', path = ''] = /^(https?:\/\/)?([^/]*)(.*)$/is.exec(text.trim()) ?? [];
  const hasHost = scheme !== undefined || host.includes('.') || (host === 'go' && path !== '');
  return hasHost
    ? { code: pathCode(path), host: host.toLowerCase() }
    : { code: pathCode(text.trim()), host: undefined };
}

function pathCode(path: string): string {
  const code = path.replace(/^\//, '').replace(/\/$/, '');
  try {
    return decodeURIComponent(code);
  } catch {
    return code;
  }
}

function tagsOf(text: string | undefined): string[] | undefined {
  if (text === undefined || text === '[]') return undefined;
  const list = /^\[["'].*["']\]$/s.test(text) ? text.slice(2, -2).replaceAll(/["'],\s*["']/g, ',') : text;
  const tags = list.split(list.includes(',') ? ',' : /[|;]/).map((tag) => tag.trim());
  return tags.filter((tag) => tag !== '');
}

function creationOf(text: string | undefined, order: DateOrder | undefined, warn: Warn): string | undefined {
  if (text === undefined || isNull(text)) return undefined;
  const ms = parseDate(text.normalize('NFKC'), order);
  if (typeof ms === 'number' && ms >= 0) return new Date(ms).toISOString();
  return warn(
    `the creation date ${excerpt(text)} was ignored: it ${ms === 'ambiguous' ? dateOrderHint : 'is not a date'}`,
  );
}

/** A count is whole, so any separator before three digits groups thousands. */
function clicksOf(text: string | undefined, warn: Warn): number | undefined {
  if (text === undefined || isNull(text)) return undefined;
  const isGrouped = /^[1-9]\d{0,2}(?:[\s,.'’]\d{2,3})*[\s,.'’]\d{3}(?:[.,]00?)?$/.test(text);
  const plain = isGrouped ? text.replace(/[.,]00?$/, '').replaceAll(/\D/g, '') : text.replace(',', '.');
  const count = /^\+?\d[\d.]*(?:e\+?\d+)?$/i.test(plain) ? Number(plain) : Number.NaN;
  return Number.isSafeInteger(count)
    ? count
    : warn(`the click total ${excerpt(text)} was ignored: it is not a whole number`);
}

/** A restriction that this cluster cannot enforce disables the link, which still reserves its code. */
function isRestricted(fields: Fields, { dateOrder }: RowContext, warn: Warn): boolean {
  const start = isSet(fields.validFrom) ? parseDate(fields.validFrom ?? '', dateOrder) : 0;
  const restrictions = {
    'is banned': isSet(fields.banned) || /^(?:banned|blocked)$/i.test(fields.status ?? ''),
    'has a password': isSet(fields.password),
    'has a visit limit': isSet(fields.maxVisits),
    'is not valid yet': typeof start !== 'number' || start > Date.now(),
  };
  const [restriction] = Object.entries(restrictions).find(([, applies]) => applies) ?? [];
  if (restriction !== undefined) warn(`imported as disabled because it ${restriction}; enabling it makes it public`);
  return (
    restriction !== undefined || isSet(fields.disabled) || /^(?:disabled|inactive|paused)$/i.test(fields.status ?? '')
  );
}
