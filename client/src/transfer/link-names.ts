// SPDX-License-Identifier: Apache-2.0
// Finds the code and the host of a link in the fields of its row.
import { percentDecoded, splitCode } from '../codes.ts';
import { isNull } from './cells.ts';
import type { Fields } from './source.ts';

interface LinkName {
  readonly code: string | undefined;
  readonly host: string | undefined;
}

/** A Bitly row with a custom link has two names. */
export function namesOf({ code: cell, shortUrl, customLink = '', domain }: Fields): readonly LinkName[] {
  const code = domain !== undefined && cell?.endsWith(`@${domain}`) === true ? splitCode(cell).path : cell;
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
  return percentDecoded(path.replace(/^\//, '').replace(/\/$/, ''));
}
