// SPDX-License-Identifier: Apache-2.0
// Assigns the hosts in a file to the domains of the cluster.
import type { Domain, DomainList } from '../api.gen.ts';
import { defaultDomain, hostNameOf } from '../codes.ts';
import { ImportError } from './source.ts';

const hostsMax = 1000;

export class DomainChoice {
  /** The domain of rows without a configured host. */
  readonly fallback: string;
  readonly #domains: readonly Domain[];
  readonly #defaultHost: string | undefined;
  readonly #byHost = new Map<string, string | undefined>();

  /** @throws ImportError if `fallback` is not configured */
  constructor({ domains, defaultHost }: DomainList, fallback = defaultDomain) {
    this.#domains = domains;
    this.#defaultHost = defaultHost && hostNameOf(defaultHost);
    const name = this.of(fallback);
    if (name === undefined) throw new ImportError(`the domain ${fallback} is not configured; add it first`);
    this.fallback = name;
  }

  /** Like `of`, but also knows the cluster's own host, whose links go to the fallback like those without a host. */
  ofShortUrl(host: string): string | undefined {
    return this.of(host) ?? (hostNameOf(host) === this.#defaultHost ? this.fallback : undefined);
  }

  /** Returns the domain that has this host, if any. */
  of(host: string): string | undefined {
    if (this.#byHost.has(host)) return this.#byHost.get(host);
    const wanted = hostNameOf(host);
    const domain = this.#domains.find(({ name, aliases }) => name === wanted || aliases.includes(wanted))?.name;
    if (this.#byHost.size < hostsMax && host.length < 300) this.#byHost.set(host, domain);
    return domain;
  }
}
