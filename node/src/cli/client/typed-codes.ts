// SPDX-License-Identifier: Apache-2.0
// Converts short URLs in arguments to codes. The scheme is required, because `go.example.com/sale` is itself a valid code.
import type { DomainList } from '@shortlink/client/api.gen.ts';
import { hostNameOf } from '@shortlink/client/codes.ts';
import { defined } from '@shortlink/common/assert.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { codeOfShortUrl, hasHttpScheme } from '@shortlink/common/links/short-urls.ts';
import { clientOf } from './api-client.ts';
import type { Api } from './api-client.ts';

export const codeArgument = { name: 'code', help: 'the code of the link, or its short URL' } as const;

/** Sends a request only if a text is a URL. @throws CliError */
export async function codesOf(api: Api, texts: readonly string[]): Promise<string[]> {
  if (!texts.some(hasHttpScheme)) return [...texts];
  const domains = await clientOf(api).listDomains();
  return texts.map((text) => (hasHttpScheme(text) ? codeOfUrl(text.trim(), domains, api) : text));
}

/** @throws CliError */
export async function codeOf<Text extends string | undefined>(api: Api, text: Text): Promise<Text | string> {
  return text === undefined ? text : defined((await codesOf(api, [text]))[0], 'code');
}

function codeOfUrl(text: string, list: DomainList, { endpoints }: Api): string {
  const { defaultHost = '', defaultPath = '' } = list;
  // A node also serves the default domain under its own address.
  const ownHosts = new Set(endpoints.map(hostNameOf).filter((host) => host !== defaultHost));
  const code = codeOfShortUrl(text, { ...list, publicUrl: defaultHost + defaultPath, ownHosts });
  if (code !== undefined) return code;
  throw new CliError(
    'notFound',
    `${text} has no code, or matches neither a domain of this cluster nor its links.publicUrl; check --api, or specify the code`,
  );
}
