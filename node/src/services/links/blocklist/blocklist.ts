// SPDX-License-Identifier: Apache-2.0
// The hosts of `links.blocklistFile`. The main thread reads the file (`parse-blocklist.ts`), and sends each valid version
// to the redirect threads. The list is not stored in the cluster: writes and redirects consult it together with the
// bans, so a link works again as soon as its entry is gone. Read `../fields/banned-links.ts` next.
import { canonicalPattern, matchesPattern } from '@shortlink/common/links/host-patterns.ts';
import { findEntry } from './host-table.ts';
import type { HostTable } from './host-table.ts';

export class Blocklist {
  /** Undefined until a valid version of the file has been read. */
  table: HostTable | undefined;
  readonly #exemptions: ReadonlySet<string>;

  /** @param exemptions the option `links.blocklistExemptions` */
  constructor(exemptions: readonly string[] = []) {
    this.#exemptions = new Set(exemptions.map(canonicalPattern));
  }

  /**
   * Returns the entry that blocks a host, with the prefix `*.` if the entry includes subdomains.
   * @param host in the form of `hostNameOf`
   */
  entryFor(host: string): string | undefined {
    const entry = this.table && findEntry(this.table, host);
    if (entry === undefined || matchesPattern(this.#exemptions, host)) return undefined;
    return entry.hasSubdomains ? `*.${entry.host}` : entry.host;
  }
}
