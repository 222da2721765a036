// SPDX-License-Identifier: Apache-2.0
// Remembers every short URL that the product has shown, and checks where each one leads. The first path segment of a
// destination identifies its link, and edits keep that segment, so a redirect reveals whose destination it is.
import type { Api } from '@shortlink/client';
import { cellsOf } from '@shortlink/client/import-export/formats/csv.ts';
import { assert } from '@shortlink/common/assert.ts';
import { defaultDomain, joinCode, splitCode } from '@shortlink/common/domains.ts';
import { expect } from 'vitest';
import type { FakeShards } from '../../../services/testing/fake-shards.ts';
import type { Site } from './site.ts';

export interface World {
  readonly shards: FakeShards;
  site: Site;
  /** The latest export, and the codes that were stopped when it was made. */
  readonly file: { readonly path: string; stopped?: readonly string[] };
  /** The live links after the last step. */
  links: readonly Api.Link[];
  /** The identity of each code's link. */
  readonly identities: Map<string, string>;
  /** The code for which each URL was first shown. */
  readonly printed: Map<string, string>;
  /** The codes that a step has disabled or deleted. */
  readonly stopped: Set<string>;
  readonly removedDomains: Set<string>;
  /** The error of each command that failed. */
  readonly rejections: string[];
}

export function domainOf(code: string): string {
  return splitCode(code).domain ?? defaultDomain;
}

/** An alias is identified by its target, to whose short URL it redirects on the same host. */
function identityOf(destination: string): string {
  const alias = /^(?:alias-of:|\.\/)(.*)/.exec(destination);
  return alias === null ? (new URL(destination).pathname.split('/')[1] ?? '') : `alias-of:${alias[1]}`;
}

/** Returns the code that an alias leads to, or the code itself. */
export function targetOf({ identities }: World, code: string): string {
  const path = /^alias-of:(.*)/.exec(identities.get(code) ?? '')?.[1];
  return path === undefined ? code : joinCode(path, domainOf(code));
}

export function rowsOf(csv: string): string[][] {
  return csv
    .trim()
    .split(/\r?\n/)
    .map((line) => {
      const cells = cellsOf(line, ',', false);
      assert(Array.isArray(cells), 'an export is valid CSV');
      return cells;
    });
}

/** The links of a removed domain are known not to work, so their URLs are not printed. */
export function print({ printed, removedDomains }: World, code: string, url: string | undefined): void {
  if (!url || removedDomains.has(domainOf(code))) return;
  expect(printed.get(url) ?? code, `${url} is shown for two links`).toBe(code);
  printed.set(url, code);
}

export async function checkPromise(world: World): Promise<void> {
  const { site, identities, printed, stopped, removedDomains } = world;
  const { body } = await site.api.request('GET', '/api/v1/links:search?limit=100');
  world.links = (body as { links: Api.Link[] }).links;
  for (const { code, url, shortUrl, disabled } of world.links) {
    if (!identities.has(code)) {
      identities.set(code, identityOf(url));
      if (disabled) stopped.add(code);
    }
    print(world, code, shortUrl);
  }
  const destinations = await site.visit([...printed.keys()]);
  for (const [i, [url, code]] of [...printed].entries()) {
    const destination = destinations[i];
    if (destination === undefined) {
      const isExcused = stopped.has(code) || stopped.has(targetOf(world, code)) || removedDomains.has(domainOf(code));
      expect(isExcused, `${url} stopped without notice`).toBe(true);
      continue;
    }
    expect(identityOf(destination), `${url} leads to another link`).toBe(identities.get(code));
    expect(site.hasCertificate(url), `${url} gets no certificate`).toBe(true);
    stopped.delete(code);
  }
  expect(site.api.errors).toEqual([]);
}
