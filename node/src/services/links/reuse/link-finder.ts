// SPDX-License-Identifier: Apache-2.0
// Finds the link that a request with `reuse` can return, or else the code under which to create it.
//
// A keyed hash gives each link a short sequence of codes, which is probed like a hash table with open addressing. Used
// codes keep their tombstones forever, so identical requests stop at the same unused code, and its shard lets only one
// of them create it. Links with other codes are found through the search index, if it responds in time.
import { defined } from '@shortlink/common/assert.ts';
import type { ServiceError } from '@shortlink/common/errors.ts';
import { defaultDomain } from '@shortlink/common/links/domains.ts';
import type { Alphabet } from '../../../core/links/codes/code-space.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { remainingMs, shortened } from '../../../ports/deadline.ts';
import type { LinkFilter } from '../../../ports/search-index.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { newRecordStore } from '../../records/records.ts';
import type { RecordType } from '../../records/records.ts';
import { linearizable } from '../../shared/dependencies.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, shardOfCode } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { alphabetsOf } from '../fields/code-alphabets.ts';
import type { LinkPolicy } from '../fields/link-fields.ts';
import type { SearchService } from '../search/search.ts';
import { derivedCode, isReusable } from './link-identity.ts';
import type { WantedLink } from './link-identity.ts';
import { stepsOf } from './offensive-steps.ts';
import type { Step } from './offensive-steps.ts';

export interface FinderDependencies extends ServiceDependencies {
  /** Without it, only links with derived codes are found. */
  readonly search?: Pick<SearchService, 'codesOfEach' | 'aliasesOf'> | undefined;
}

export type Finding =
  | { readonly kind: 'found'; readonly link: Link }
  | { readonly kind: 'unused'; readonly code: string }
  | { readonly kind: 'exhausted' }
  | { readonly kind: 'failed'; readonly error: ServiceError };

/** Returns the codes to probe, in order. */
type Sequence = (wanted: WantedLink) => Iterator<Step>;

interface Probe extends Step {
  readonly wanted: WantedLink;
}

export const derivedCodesMax = 8;
const searchHitsMax = 20;
/** Even at their maximum size, this many links fit in one message between nodes. */
const linksPerMessage = 100;
const keyBytes = 32;
const keyRecords: RecordType<Uint8Array> = {
  kind: 'reuseKey',
  encode: (key) => key,
  decode: (bytes) => Uint8Array.from(bytes),
};

export class LinkFinder {
  readonly #dependencies: FinderDependencies;
  readonly #policy: LinkPolicy;
  #key: Uint8Array | undefined;

  constructor(dependencies: FinderDependencies, policy: LinkPolicy) {
    this.#dependencies = dependencies;
    this.#policy = policy;
  }

  /** Returns one finding per link. An unavailable shard fails only the links whose codes it holds. */
  async find(all: readonly WantedLink[], options: CallOptions): Promise<readonly Finding[]> {
    let key: Uint8Array;
    try {
      key = await this.key(options);
    } catch (error) {
      return all.map(() => ({ kind: 'failed', error: asServiceError(error) }));
    }
    const { clock } = this.#dependencies;
    const [alphabet, other] = alphabetsOf(this.#policy);
    const findings = new Map(await this.#probe(all, this.#sequence(key, alphabet), options));
    const isMissing = (wanted: WantedLink): boolean =>
      wanted.code === undefined && (findings.get(wanted)?.kind ?? 'unused') === 'unused';
    // A cluster that never had unambiguous codes must not depend on their shards.
    const isRequired = other === 'full';
    const call = isRequired ? options : shortened(clock, options, { share: 0.25 });
    for (const [wanted, finding] of await this.#probe(all.filter(isMissing), this.#sequence(key, other), call))
      if (finding.kind === 'found' || (isRequired && finding.kind === 'failed')) findings.set(wanted, finding);
    const missing = all.filter((wanted) => isMissing(wanted) && wanted.skipsSearch !== true);
    const older = await this.#search(missing, options);
    return all.map((wanted) => older.get(wanted) ?? findings.get(wanted) ?? { kind: 'exhausted' });
  }

  /** The first request in a cluster stores the key, which never changes. */
  async key({ deadlineMs }: CallOptions): Promise<Uint8Array> {
    if (this.#key !== undefined) return this.#key;
    const dependencies = this.#dependencies;
    const { value } = await newRecordStore(dependencies, keyRecords).update(
      'reuse',
      (stored) => stored?.value ?? Uint8Array.from(dependencies.random.bytes(keyBytes)),
      { deadlineMs },
    );
    this.#key = value;
    return value;
  }

  /**
   * Returns the codes of links with the same owner, domain and destination, as far as the search index responds in time.
   * The oldest link comes first, so that a later duplicate does not change the result. `filter` can override the owner.
   */
  async similarCodes(
    all: readonly WantedLink[],
    filter: Pick<LinkFilter, 'disabled' | 'creatorId' | 'statuses'>,
    call: CallOptions,
  ): Promise<readonly (readonly string[])[]> {
    const { search, clock } = this.#dependencies;
    const options = shortened(clock, call, { share: 0.5 });
    const found: (readonly string[])[] = [];
    for (const some of inMessages(all)) {
      if (remainingMs(clock, options) === 0) break;
      const filters = some.map((wanted) => ({ ...filterOf(wanted), ...filter }));
      const lists = await search
        ?.codesOfEach(filters, searchHitsMax, options)
        .catch((error: unknown) => void asServiceError(error));
      if (lists === undefined) break;
      found.push(...lists.map((codes) => codes.toReversed()));
    }
    return found;
  }

  #sequence(key: Uint8Array, alphabet: Alphabet): Sequence {
    const dependencies = this.#dependencies;
    const defaultLength = this.#policy.codeLength;
    function* derivedCodes({ codeLength = defaultLength, ...wanted }: WantedLink): Generator<string> {
      for (let position = 0; position < derivedCodesMax; position++)
        yield derivedCode(dependencies.sha256, key, { ...wanted, codeLength, alphabet }, position);
    }
    return (wanted) =>
      wanted.code === undefined ? stepsOf(dependencies, derivedCodes(wanted)) : [{ code: wanted.code }].values();
  }

  /** Returns the links that were found before the deadline or the first failure. */
  async #search(all: readonly WantedLink[], options: CallOptions): Promise<ReadonlyMap<WantedLink, Finding>> {
    const lists = await this.similarCodes(all, { disabled: false }, options);
    const sequence: Sequence = (wanted) => (lists[all.indexOf(wanted)] ?? []).map((code) => ({ code })).values();
    const findings = await this.#probe(all, sequence, shortened(this.#dependencies.clock, options, { share: 0.5 }));
    return new Map([...findings].filter(([, { kind }]) => kind === 'found'));
  }

  /** Follows all sequences in step. Links whose sequence is exhausted are not in the result. */
  async #probe(
    all: readonly WantedLink[],
    sequence: Sequence,
    options: CallOptions,
  ): Promise<ReadonlyMap<WantedLink, Finding>> {
    const findings = new Map<WantedLink, Finding>();
    const open = new Map(all.map((wanted) => [wanted, sequence(wanted)]));
    while (open.size > 0) {
      const probes: Probe[] = [];
      for (const [wanted, steps] of open) {
        const step = findings.has(wanted) ? undefined : steps.next();
        if (step === undefined || step.done === true) open.delete(wanted);
        else probes.push({ wanted, ...step.value });
      }
      await this.#read(probes, findings, options);
    }
    return findings;
  }

  /** Adds a finding for each probe that ends its sequence. */
  async #read(probes: readonly Probe[], into: Map<WantedLink, Finding>, options: CallOptions): Promise<void> {
    const { shards } = this.#dependencies;
    const map = currentMap(shards);
    const reads = [...Map.groupBy(probes, ({ code }) => shardOfCode(map, code))].flatMap(([shard, all]) =>
      inMessages(all).map(async (some) => {
        const operations = some.map(({ code }) => ({ type: 'link', code }) as const);
        try {
          const results = await shards.read(shard, operations, linearizable(options));
          for (const [i, { wanted, code, isSkipped = false }] of some.entries()) {
            const result = defined(results[i], 'result of a read');
            if (result.kind === 'notFound' && !isSkipped) into.set(wanted, { kind: 'unused', code });
            if (result.kind === 'link' && isReusable(result.link, wanted))
              into.set(wanted, { kind: 'found', link: result.link });
          }
        } catch (error) {
          for (const { wanted } of some) into.set(wanted, { kind: 'failed', error: asServiceError(error) });
        }
      }),
    );
    await Promise.all(reads);
  }
}

function filterOf({ link: { url, creatorId }, domain = defaultDomain }: WantedLink): LinkFilter {
  return { url, creatorId, domain };
}

function inMessages<T>(items: readonly T[]): (readonly T[])[] {
  const length = Math.ceil(items.length / linksPerMessage);
  return Array.from({ length }, (_, i) => items.slice(i * linksPerMessage, (i + 1) * linksPerMessage));
}
