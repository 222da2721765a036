// SPDX-License-Identifier: Apache-2.0
// Finds the code and the host of a link in the fields of its row.
import { percentDecoded, splitCode } from '@shortlink/client/codes.ts';
import { isNull, startsWithHost } from '../model/cells.ts';
import { withoutField } from '../model/messages.ts';
import type { Message } from '../model/messages.ts';
import { excerpt } from '../model/source.ts';
import type { Fields } from '../model/source.ts';

export interface LinkName {
  readonly code: string | undefined;
  readonly host: string | undefined;
  /** The short URL as the source wrote it, without its host. Relative destinations resolve against it. */
  readonly path?: string | undefined;
  readonly scheme?: string | undefined;
  readonly isCustom?: true;
}

/** A Bitly row with a custom link has two names. */
export function namesOf(
  { code, shortUrl, customLink, domain }: Fields,
  warn: (message: Message) => void,
): readonly LinkName[] {
  const short = shortUrl === undefined ? undefined : splitShortUrl(shortUrl);
  const given = code === undefined ? undefined : splitCodeCell(code, domain);
  // The short URL is what was printed. A spreadsheet leaves it intact, but turns the code 007 into 7, and MAR1 into a date.
  const differs = given !== undefined && short !== undefined && !`/${short.code}`.endsWith(`/${given.code}`);
  if (differs && Number(given.code.replace(',', '.')) !== Number(short.code))
    warn({
      text: `the short URL was used instead of the code ${excerpt(given.code)}`,
      remedies: [withoutField('shortUrl')],
    });
  const main = differs ? short : (given ?? short);
  const host =
    short?.host ??
    given?.host ??
    (isNull(domain) ? undefined : /^\d+$/.test(domain ?? '') ? `domain ${domain}` : domain);
  const written = short ?? given;
  const first = { code: main?.code, host, path: written?.path, scheme: written?.scheme };
  if (customLink === undefined) return [first];
  const listed = customLink.split(/[\s,;|]+/);
  for (const word of listed.filter((text) => isNull(text) && /^[a-z]+$/i.test(text)))
    warn(`the custom link ${excerpt(word)} was read as an empty cell, and was not kept as a code`);
  const custom = listed
    .filter((text) => !isNull(text))
    .map((text): LinkName => {
      const name = splitShortUrl(text);
      return { ...name, host: name.host ?? host, isCustom: true };
    });
  const others = custom.filter((one) => one.code !== main?.code || one.host !== host);
  return main === undefined && others.length > 0 ? others : [first, ...others];
}

type Split = LinkName & { readonly code: string };

/** A code may be in this product's form `PATH@DOMAIN`. A path never selects a domain. */
function splitCodeCell(cell: string, domain: string | undefined): Split {
  if (cell.includes('://')) return splitShortUrl(cell);
  const { path, domain: host } = splitCode(cell);
  const isQualified = host !== undefined && (host === domain || (!cell.startsWith('/') && startsWithHost(host)));
  return isQualified ? { code: pathCode(path), host, path } : { code: pathCode(cell), host: undefined, path: cell };
}

/** A short URL may lack its scheme, or be only a path or a code. */
function splitShortUrl(cell: string): Split {
  const text = cell.trim();
  const [, scheme, host = '', path = ''] = /^(?:(https?):\/\/)?([^/]*)(.*)$/is.exec(text) ?? [];
  const hasHost = scheme !== undefined || (path !== '' && (host === 'go' || startsWithHost(host)));
  return hasHost
    ? { code: pathCode(path), host: host.toLowerCase(), path, scheme }
    : { code: pathCode(text), host: undefined, path: text };
}

export function pathCode(path: string): string {
  const code = percentDecoded(path.includes('/') ? path.replace(/^\//, '').replace(/\/$/, '') : path);
  // Normalization takes quadratic time, and a longer text cannot be a code.
  return code.length > 1024 ? code : code.normalize('NFC');
}
