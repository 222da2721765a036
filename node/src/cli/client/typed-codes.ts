// SPDX-License-Identifier: Apache-2.0
// Converts short URLs to codes. The host must be one of the cluster's, because the URL of another shortener could
// otherwise select an unrelated link that has the same path.
import type { DomainList } from '@shortlink/client/api.gen.ts';
import { hostNameOf, percentDecoded } from '@shortlink/client/codes.ts';
import { defined } from '@shortlink/common/assert.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { findDomain, joinCode } from '@shortlink/common/domains.ts';
import { clientOf } from './api-client.ts';
import type { Api } from './api-client.ts';

export const codeArgument = { name: 'code', help: 'the code of the link, or its short URL' } as const;

/** The scheme is required, because `go.example.com/sale` is itself a valid code. */
function isUrl(text: string): boolean {
  return /^\s*https?:\/\//i.test(text);
}

/** Sends a request only if a text is a URL. @throws CliError */
export async function codesOf(api: Api, texts: readonly string[]): Promise<string[]> {
  if (!texts.some(isUrl)) return [...texts];
  const domains = await clientOf(api).listDomains();
  return texts.map((text) => (isUrl(text) ? codeOfUrl(text.trim(), domains, api) : text));
}

/** @throws CliError */
export async function codeOf<Text extends string | undefined>(api: Api, text: Text): Promise<Text | string> {
  return text === undefined ? text : defined((await codesOf(api, [text]))[0], 'code');
}

function codeOfUrl(text: string, list: DomainList, { endpoints }: Api): string {
  const { domains, retiredHosts = [], defaultHost, defaultPath = '' } = list;
  const host = hostNameOf(text);
  const pathname = URL.parse(text)?.pathname ?? '';
  const isPublic = host === defaultHost && pathname.startsWith(`${defaultPath}/`);
  const owner = findDomain(domains, host)?.name ?? retiredHosts.find((one) => one.host === host)?.domain;
  const domain = isPublic && defaultPath !== '' ? undefined : owner;
  // A node also serves the default domain under its own address.
  const isDirect = host !== defaultHost && endpoints.map(hostNameOf).includes(host);
  if (!isPublic && domain === undefined && !isDirect)
    throw new CliError(
      'notFound',
      `${text} matches neither a domain of this cluster nor its links.publicUrl; check --api, or specify the code`,
    );
  // A trailing plus sign selects the preview page.
  const path = percentDecoded(pathname.slice(isPublic ? defaultPath.length : 0)).replaceAll(/^\/+|\+?\/?$/g, '');
  if (path === '' || path.includes('@')) throw new CliError('notFound', `the path of ${text} is not a code`);
  return joinCode(path, domain);
}
