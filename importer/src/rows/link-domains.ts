// SPDX-License-Identifier: Apache-2.0
// Assigns the hosts in a file to the domains of the cluster.
import type { Domain, DomainList } from '@shortlink/client/api.gen.ts';
import { defaultDomain, findDomain, hostNameOf } from '@shortlink/client/codes.ts';
import { pathCode } from '../fields/link-names.ts';
import { ImportError } from '../model/source.ts';

const hostsMax = 1000;

export class DomainChoice {
  /** The domain of rows without a configured host. */
  readonly fallback: string;
  readonly #domains: readonly Domain[];
  readonly #defaultHost: string | undefined;
  readonly #defaultPath: string;
  readonly #byHost = new Map<string, string | undefined>();

  /** @throws ImportError if `fallback` is not configured */
  constructor({ domains, defaultHost, defaultPath = '' }: DomainList, fallback = defaultDomain) {
    this.#domains = domains;
    this.#defaultHost = defaultHost && hostNameOf(defaultHost);
    this.#defaultPath = pathCode(defaultPath);
    const name = this.of(fallback);
    if (name === undefined) throw new ImportError(`the domain ${fallback} is not configured; add it first`);
    this.fallback = name;
  }

  /** Like `of`, but also knows the cluster's own host, whose links go to the fallback like those without a host. */
  ofShortUrl(host: string): string | undefined {
    return this.of(host) ?? (hostNameOf(host) === this.#defaultHost ? this.fallback : undefined);
  }

  /** Removes the path of the cluster's public URL from a code that is the whole path of a request to its host. */
  codeOf(path: string, host: string | undefined): string {
    if (this.#defaultPath === '' || !`${path}/`.startsWith(`${this.#defaultPath}/`)) return path;
    const bare = (name = ''): string => hostNameOf(name).replace(/^www\./, '');
    const isOwn =
      host === undefined
        ? this.fallback === defaultDomain
        : bare(host) === bare(this.#defaultHost) && (this.of(host) ?? defaultDomain) === defaultDomain;
    return isOwn ? path.slice(this.#defaultPath.length + 1) : path;
  }

  /** Returns the domain that has this host, if any. */
  of(host: string): string | undefined {
    if (this.#byHost.has(host)) return this.#byHost.get(host);
    const wanted = hostNameOf(host);
    const domain = findDomain(this.#domains, wanted)?.name;
    if (this.#byHost.size < hostsMax && host.length < 300) this.#byHost.set(host, domain);
    return domain;
  }
}
