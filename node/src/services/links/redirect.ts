// SPDX-License-Identifier: Apache-2.0
// Finds the URLs of codes for redirects, many with one read.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { isLinkCode } from '../../core/statemachine/codes/link-code.ts';
import type { LinkResolution } from '../../core/statemachine/reads/resolution.ts';
import type { Consistency, ReadOptions, Shards } from '../../ports/shards.ts';
import { shardOfCode } from '../shared/find-shard.ts';
import type { StaleLinks } from './stale-links.ts';

/** Where a code leads, or why it leads nowhere. Plain data, because it is sent between threads. */
export type Resolution =
  | LinkResolution
  /** No link can have this code, which takes neither a shard nor a lease to know. Visitors get the answer of `notFound`. */
  | { readonly kind: 'impossibleCode' }
  /** The shard cannot answer; this is where the link led `ageMs` ago. */
  | { readonly kind: 'stale'; readonly url: string; readonly ageMs: number }
  /** The shard cannot answer now, so nothing is known of the code. */
  | { readonly kind: 'unavailable' };

/** Resolves many codes with one call, which costs one ReadIndex per shard. One bad code does not make the call fail. */
export interface Resolver {
  /**
   * Returns where a code leads, if this thread knows it for certain at this moment: `impossibleCode`, or what a read lease
   * shows.
   */
  now?(code: string): Resolution | undefined;
  /**
   * Returns the group of a code. Groups do not wait for each other, so a shard that cannot answer does not delay the
   * others.
   */
  groupOf(code: string): number;
  /**
   * Returns one resolution per code, in the order of the codes; a promise for each that takes longer than the others.
   */
  resolve(codes: readonly string[]): Promise<readonly (Resolution | Promise<Resolution>)[]>;
}

/** Links that this thread may follow without asking their shard, because the node has a read lease. */
export interface KnownLinks {
  find(shard: ShardId, code: string): LinkResolution | undefined;
}

export interface RedirectPolicy {
  readonly consistency: Consistency;
  readonly timeoutMs: number;
}

/** Most codes of one read; more codes of a shard are divided into several reads. */
const readMaxCodes = 1000;

/** No shard has this id. */
const noShard: ShardId = -1;

const impossibleCode: Resolution = { kind: 'impossibleCode' };
const unavailable: Resolution = { kind: 'unavailable' };

export function newRedirectService(
  shards: Shards,
  policy: RedirectPolicy,
  known?: KnownLinks,
  stale?: StaleLinks,
): Resolver {
  return {
    now: (code) => {
      const map = shards.map();
      if (map === undefined) return undefined;
      return isLinkCode(code) ? known?.find(shardOfLink(map, code), code) : impossibleCode;
    },
    groupOf: (code) => {
      const map = shards.map();
      // With one shard there is one group, and nothing to look up.
      return map === undefined || map.shards.length === 1 || !isLinkCode(code) ? noShard : shardOfLink(map, code);
    },
    resolve: async (codes) => {
      const map = shards.map();
      if (map === undefined) return codes.map(() => unavailable);
      const resolutions = codes.map((): Resolution | Promise<Resolution> => impossibleCode);
      const reads = [...placesByShard(map, codes)].flatMap(([shard, places]) =>
        inParts(places).map(async (part) => {
          const partCodes = part.map((place) => codes[place] ?? '');
          const results = await resolveOrStale(shards, shard, partCodes, { ...policy, stale });
          for (const [i, place] of part.entries()) resolutions[place] = results?.[i] ?? unavailable;
        }),
      );
      await Promise.all(reads);
      return resolutions;
    },
  };
}

/** Returns the shard of a code that a link can have. */
function shardOfLink(map: ClusterMap, code: string): ShardId {
  const only = map.shards.length === 1 ? map.shards[0] : undefined;
  return only?.id ?? shardOfCode(map, code);
}

/** The places in `codes` by shard. Codes that no link can have are left out. */
function placesByShard(map: ClusterMap, codes: readonly string[]): Map<ShardId, number[]> {
  const places = new Map<ShardId, number[]>();
  for (const [place, code] of codes.entries()) {
    if (!isLinkCode(code)) continue;
    const shard = shardOfLink(map, code);
    const list = places.get(shard);
    if (list === undefined) places.set(shard, [place]);
    else list.push(place);
  }
  return places;
}

/** Shows links as they were, where the shard cannot answer and the policy allows it. */
async function resolveOrStale(
  shards: Shards,
  shard: ShardId,
  codes: readonly string[],
  { stale, ...policy }: RedirectPolicy & { readonly stale: StaleLinks | undefined },
) {
  if (stale === undefined) return resolveCodes(shards, shard, codes, policy);
  if (stale.ageMs(shard) === undefined || stale.isWorthAsking(shard)) {
    const timeoutMs = stale.ask(shard, policy.timeoutMs);
    const onLostMajority = (): void => stale.lostMajority(shard);
    const resolutions = await resolveCodes(shards, shard, codes, { ...policy, timeoutMs, onLostMajority });
    if (resolutions !== undefined) {
      stale.answered(shard);
      return resolutions;
    }
  }
  const leastAgeMs = stale.ageMs(shard);
  if (leastAgeMs === undefined) return undefined;
  let ageMs = leastAgeMs;
  const onAge = (rowsMs: number): void => void (ageMs = Math.max(ageMs, rowsMs));
  const before = await resolveCodes(shards, shard, codes, { ...policy, consistency: 'stale', onAge });
  if (!stale.allows(ageMs)) return undefined;
  return before?.map(async (resolution): Promise<Resolution> => {
    const link = await resolution;
    // Whoever deleted or disabled a link wants it gone, and this node may not know of its return.
    return link.kind === 'found' ? { kind: 'stale', url: link.url, ageMs } : unavailable;
  });
}

/** Returns undefined when the shard cannot answer. */
async function resolveCodes(
  shards: Shards,
  shard: ShardId,
  codes: readonly string[],
  { onLostMajority, ...policy }: ReadOptions & { readonly onLostMajority?: () => void },
) {
  try {
    const resolutions = await shards.resolve(shard, codes, policy);
    return resolutions.map((resolution) =>
      resolution instanceof Promise ? resolution.then((later) => later ?? unavailable) : resolution,
    );
  } catch (error) {
    if (!(error instanceof ServiceError)) throw error;
    if (error.lacksMajority) onLostMajority?.();
    return undefined;
  }
}

function inParts(places: readonly number[]): readonly (readonly number[])[] {
  if (places.length <= readMaxCodes) return [places];
  return Array.from({ length: Math.ceil(places.length / readMaxCodes) }, (_, i) =>
    places.slice(i * readMaxCodes, (i + 1) * readMaxCodes),
  );
}
