// SPDX-License-Identifier: Apache-2.0
// Decides whether the default domain may take the links of a host that is not configured. Links cannot move to another
// domain later, and a code that two hosts share would lead to the wrong link. Unless the user has chosen a domain, the
// default one therefore takes such a host only if no other host of the file would share it.
import { hostNameOf } from '@shortlink/client/codes.ts';
import type { Problem } from '../model/messages.ts';
import type { DomainChoice } from './link-domains.ts';
import type { LinkRow } from './link-rows.ts';

interface Options {
  readonly domain?: string | undefined;
  readonly reread?: (() => AsyncIterable<readonly LinkRow[]>) | undefined;
}

const rejectedMax = 100;

export class UnknownHosts {
  readonly rejected = new Set<string>();
  readonly #domains: DomainChoice;
  readonly #inDomain: (row: LinkRow) => LinkRow;
  readonly #options: Options;
  #isSingleHost: boolean | undefined;

  /** `inDomain` assigns a row to its domain, and leaves `host` only if it is not configured. */
  constructor(domains: DomainChoice, inDomain: (row: LinkRow) => LinkRow, options: Options) {
    this.#domains = domains;
    this.#inDomain = inDomain;
    this.#options = options;
  }

  /** Assigns each row to a domain, or makes it invalid. @throws ImportError */
  async place(rows: readonly LinkRow[]): Promise<readonly LinkRow[]> {
    const placed = rows.map(this.#inDomain);
    if (this.#options.domain !== undefined) return placed;
    const problems = new Map<object, Problem>();
    for (const row of placed) {
      if (row.link === undefined || row.host === undefined) continue;
      // An export gives a host only to the links that were not on its default domain.
      const isOwnDomain = row.isOwnExport === true || this.#domains.retiredHosts.has(hostNameOf(row.host));
      if (!isOwnDomain && (this.#isSingleHost ??= await this.#hasSingleHost())) continue;
      if (this.rejected.size < rejectedMax) this.rejected.add(row.host);
      problems.set(row.names ?? row, {
        text: `${row.host} is not a configured domain`,
        remedies: [{ change: 'addDomain' }, { change: 'mergeDomains' }],
      });
    }
    if (problems.size === 0) return placed;
    // The names of a Bitly row share its click total, so they are rejected together.
    return placed.map((row) => {
      const message = row.link && problems.get(row.names ?? row);
      return message === undefined ? row : { line: row.line, status: 'invalid', message };
    });
  }

  /** Whether all codes for the default domain come from one host. Its own links count as another host. */
  async #hasSingleHost(): Promise<boolean> {
    const hosts = new Set<string>();
    for await (const rows of this.#options.reread?.() ?? []) {
      for (const row of rows.map(this.#inDomain))
        if (row.link !== undefined && row.link.domain === undefined && (row.host ?? row.link.code) !== undefined)
          hosts.add(hostNameOf(row.host ?? '').replace(/^www\./, ''));
      if (hosts.size > 1) break;
    }
    return hosts.size === 1;
  }
}
