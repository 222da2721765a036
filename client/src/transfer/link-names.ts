// SPDX-License-Identifier: Apache-2.0
// Finds the code and the host of a link in the fields of its row.
import { percentDecoded, splitCode } from '../codes.ts';
import { isNull } from './cells.ts';
import { excerpt } from './source.ts';
import type { Fields } from './source.ts';

interface LinkName {
  readonly code: string | undefined;
  readonly host: string | undefined;
}

/** A Bitly row with a custom link has two names. */
export function namesOf(
  { code: cell, shortUrl, customLink = '', domain }: Fields,
  warn: (message: string) => void,
): readonly LinkName[] {
  const code = domain !== undefined && cell?.endsWith(`@${domain}`) === true ? splitCode(cell).path : cell;
  const short = shortUrl === undefined ? undefined : splitShortUrl(shortUrl);
  const given =
    code === undefined
      ? undefined
      : code.includes('://')
        ? splitShortUrl(code)
        : { code: pathCode(code), host: undefined };
  // The short URL is what was printed. A spreadsheet leaves it intact, but turns the code 007 into 7, and MAR1 into a date.
  const differs = given !== undefined && short !== undefined && !`/${short.code}`.endsWith(`/${given.code}`);
  if (differs && !/^[\d.,E+]+$/.test(given.code))
    warn(
      `the short URL was used instead of the code ${excerpt(given.code)}; pass --columns shortUrl= to ignore the column`,
    );
  const main = differs ? short : (given ?? short);
  const host =
    short?.host ??
    given?.host ??
    (/^\d+$/.test(domain ?? '') ? `domain ${domain}` : isNull(domain) ? undefined : domain);
  const custom = customLink.split(/[\s,;|]+/).flatMap((text) => (isNull(text) ? [] : [splitShortUrl(text)]));
  const others = custom.filter((one) => one.code !== main?.code || (one.host ?? host) !== host);
  return main === undefined && others.length > 0 ? others : [{ code: main?.code, host }, ...others];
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
  const code = percentDecoded(path.replace(/^\//, '').replace(/\/$/, ''));
  // Normalization takes quadratic time, and a longer text cannot be a code.
  return code.length > 1024 ? code : code.normalize('NFC');
}
