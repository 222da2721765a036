// SPDX-License-Identifier: Apache-2.0
// Resolves codes to URLs for redirects, with one read for many codes. Bans and the blocklist are applied to each result
// after the link cache, so changing them invalidates nothing.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { isLinkCode } from '../../../core/links/codes/link-code.ts';
import { bannableLinkOf, extrasOf } from '../../../core/links/reads/resolution.ts';
import type {
  ConditionalLink,
  LinkExtras,
  LinkIdentity,
  LinkResolution,
} from '../../../core/links/reads/resolution.ts';
import type { Clock } from '../../../ports/clock.ts';
import { readWithin } from '../../../ports/deadline.ts';
import type { Consistency, ReadOptions, Shards } from '../../../ports/shards.ts';
import { shardOfCode } from '../../shared/find-shard.ts';
import type { Blocklist } from '../blocklist/blocklist.ts';
import { isStoppedByBan } from '../fields/banned-links.ts';
import type { StaleLinks } from './stale-links.ts';

/** A code's destination, or the reason why it has none. This is plain data, because it is sent between threads. */
export type Resolution =
  | LinkResolution
  /**
   * The code is invalid, which can be determined without contacting a shard or holding a lease. Visitors get the same
   * response as for `notFound`.
   */
  | { readonly kind: 'impossibleCode' }
  /** The shard is unavailable. `url` was the link's destination `ageMs` milliseconds ago. */
  | ({ readonly kind: 'stale'; readonly url: string; readonly ageMs: number } & LinkIdentity & LinkExtras)
  /** A stale result for a link with options. The options still apply. */
  | (ConditionalLink & { readonly ageMs: number })
  /**
   * The shard is unavailable. If `missAgeMs` is set, the code did not exist that many milliseconds ago. `isUnblocked` is
   * set if stale data has no block of the code, which is all that an alias's own destinations depend on.
   */
  | { readonly kind: 'unavailable'; readonly missAgeMs?: number; readonly isUnblocked?: true };

export function isBlockedLink(resolution: Resolution): boolean {
  if (resolution.kind === 'gone') return resolution.isBlocked === true;
  return resolution.kind === 'notFound' && resolution.reason === 'blocked';
}

/** Resolves many codes in one call, with one ReadIndex round per shard. An invalid code does not fail the call. */
export interface Resolver {
  /** Resolves a code synchronously if possible, that is, if the code is invalid or is cached under a read lease. */
  now?(code: string): Resolution | undefined;
  /** Returns a code's batching group. Groups are independent, so an unavailable shard does not delay the others. */
  groupOf(code: string): number;
  /** Returns one resolution per code, in order. A resolution that is not ready yet is returned as a promise. */
  resolve(codes: readonly string[]): Promise<readonly (Resolution | Promise<Resolution>)[]>;
}

/** Cached links that this thread may serve without contacting their shard, because the node holds a read lease. */
export interface KnownLinks {
  find(shard: ShardId, code: string): LinkResolution | undefined;
}

export interface RedirectPolicy {
  readonly consistency: Consistency;
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly blocklist?: Blocklist | undefined;
  /** Called with the cause whenever a shard fails a read, so that its visitors get a stale redirect or 503. */
  readonly onUnavailable?: ((shard: ShardId, error: ServiceError) => void) | undefined;
}

/** The maximum number of codes per read. Larger batches are split into several reads. */
const readMaxCodes = 1000;

/** A sentinel that is not the ID of any shard. */
const noShard: ShardId = -1;

const impossibleCode: Resolution = { kind: 'impossibleCode' };
const blocked: LinkResolution = { kind: 'notFound', reason: 'blocked' };
const blockedAndExpired: LinkResolution = { kind: 'gone', reason: 'expired', isBlocked: true };
const unavailable = { kind: 'unavailable' } as const;
/** Like `unavailable`, but distinguishes a shard without a quorum from an unreadable chunk. */
const unconfirmed = { kind: 'unavailable' } as const;

export function newRedirectService(
  shards: Shards,
  policy: RedirectPolicy,
  known?: KnownLinks,
  stale?: StaleLinks,
): Resolver {
  return {
    now: (code) => {
      const map = shards.map();
      // Without a map, the request's host has no domain yet. A later lookup could find another domain's link.
      if (map === undefined) return unavailable;
      if (!isLinkCode(code)) return impossibleCode;
      const resolution = known?.find(shardOfLink(map, code), code);
      return resolution && withBans(map, policy.blocklist, resolution);
    },
    groupOf: (code) => {
      const map = shards.map();
      // With a single shard, all codes are in one group and the lookup is unnecessary.
      return map === undefined || map.shards.length === 1 || !isLinkCode(code) ? noShard : shardOfLink(map, code);
    },
    resolve: async (codes) => {
      const map = shards.map();
      if (map === undefined) return codes.map(() => unavailable);
      const resolutions = codes.map((): Resolution | Promise<Resolution> => impossibleCode);
      const reads = [...indexesByShard(map, codes)].flatMap(([shard, indexes]) =>
        splitIntoReads(indexes).map(async (part) => {
          const partCodes = part.map((index) => codes[index] ?? '');
          const results = await resolveOrStale(shards, shard, partCodes, { ...policy, stale });
          for (const [i, index] of part.entries()) resolutions[index] = results?.[i] ?? unavailable;
        }),
      );
      await Promise.all(reads);
      return resolutions;
    },
  };
}

/** A link that a ban or the blocklist stops is resolved as if it were blocked. */
function withBans(
  map: ClusterMap | undefined,
  blocklist: Blocklist | undefined,
  resolution: LinkResolution,
): LinkResolution {
  if (map?.bans === undefined && blocklist === undefined) return resolution;
  const link = bannableLinkOf(resolution);
  if (link === undefined || !isStoppedByBan(map, blocklist, link)) return resolution;
  return resolution.kind === 'gone' ? blockedAndExpired : blocked;
}

/** Returns the shard that owns a valid code. */
function shardOfLink(map: ClusterMap, code: string): ShardId {
  const only = map.shards.length === 1 ? map.shards[0] : undefined;
  return only?.id ?? shardOfCode(map, code);
}

/** Groups the indexes of `codes` by shard, omitting invalid codes. */
function indexesByShard(map: ClusterMap, codes: readonly string[]): Map<ShardId, number[]> {
  const indexes = new Map<ShardId, number[]>();
  for (const [index, code] of codes.entries()) {
    if (!isLinkCode(code)) continue;
    const shard = shardOfLink(map, code);
    const list = indexes.get(shard);
    if (list === undefined) indexes.set(shard, [index]);
    else list.push(index);
  }
  return indexes;
}

/** Resolves codes with a quorum-confirmed read, and falls back to stale data from any replica. */
async function resolveOrStale(
  shards: Shards,
  shard: ShardId,
  codes: readonly string[],
  {
    stale,
    onUnavailable,
    consistency,
    clock,
    timeoutMs,
    blocklist,
  }: RedirectPolicy & { readonly stale: StaleLinks | undefined },
) {
  const read = async () =>
    resolveCodes(shards, shard, codes, { ...readWithin(clock, timeoutMs, consistency), onUnavailable, blocklist });
  if (stale === undefined) return read();
  const limits = { clock, timeoutMs, blocklist, maxAgeMs: stale.maxMs };
  const deadlineMs = stale.deadlineMs();
  const confirmed = await stale.confirm(shard, read);
  if (confirmed === undefined) return resolveStale(shards, shard, codes, { ...limits, reportsMisses: true });
  // A link that is being updated or read from a chunk resolves later. The shard may lose its quorum during that
  // wait, so the stale fallback applies here too. It reports no misses, because the shard may also still have a quorum.
  return confirmed.map((resolution, i) => {
    if (!(resolution instanceof Promise)) return resolution;
    const fallback = async () => (await resolveStale(shards, shard, codes.slice(i, i + 1), limits))?.[0] ?? resolution;
    const settled = resolution.then(async (later) => (later === unconfirmed ? fallback() : later));
    return stale.until<Resolution>(deadlineMs, settled, fallback);
  });
}

interface StaleRead extends Pick<RedirectPolicy, 'clock' | 'timeoutMs' | 'blocklist'> {
  readonly maxAgeMs: number;
  readonly reportsMisses?: boolean;
}

/** Returns undefined if no replica responds with data that is recent enough. */
async function resolveStale(
  shards: Shards,
  shard: ShardId,
  codes: readonly string[],
  { clock, timeoutMs, blocklist, maxAgeMs, reportsMisses = false }: StaleRead,
) {
  let ageMs = Number.POSITIVE_INFINITY;
  const onAge = (reportedMs: number): void => void (ageMs = reportedMs);
  const resolutions = await resolveCodes(shards, shard, codes, {
    ...readWithin(clock, timeoutMs, 'stale'),
    onAge,
    blocklist,
  });
  if (ageMs > maxAgeMs) return undefined;
  return resolutions?.map(async (resolution): Promise<Resolution> => {
    const link = await resolution;
    if (link.kind === 'conditional' && !link.isEarly && link.options.maxVisits === undefined) return { ...link, ageMs };
    // The link may have been created or restored since the stale data was current, so 404 or 410 could be wrong.
    if (link.kind === 'notFound' && link.reason === undefined && reportsMisses)
      return { kind: 'unavailable', missAgeMs: ageMs, isUnblocked: true };
    if (link.kind === 'unavailable' || isBlockedLink(link)) return unavailable;
    if (link.kind !== 'found') return { kind: 'unavailable', isUnblocked: true };
    const { url, createRevision, resetRevision, creatorId } = link;
    return { kind: 'stale', url, ageMs, createRevision, resetRevision, creatorId, ...extrasOf(link) };
  });
}

/** Returns undefined if the shard is unavailable. */
async function resolveCodes(
  shards: Shards,
  shard: ShardId,
  codes: readonly string[],
  { onUnavailable, blocklist, ...policy }: ReadOptions & Pick<RedirectPolicy, 'onUnavailable' | 'blocklist'>,
) {
  const failed = (error: unknown): undefined => {
    if (!(error instanceof ServiceError)) throw error;
    onUnavailable?.(shard, error);
    return undefined;
  };
  const resolutions = await shards.resolve(shard, codes, policy).catch(failed);
  const map = shards.map();
  return resolutions?.map((resolution) =>
    resolution instanceof Promise
      ? resolution.then(
          (later) => (later === undefined ? unavailable : withBans(shards.map(), blocklist, later)),
          (error: unknown) => failed(error) ?? unconfirmed,
        )
      : withBans(map, blocklist, resolution),
  );
}

function splitIntoReads(indexes: readonly number[]): readonly (readonly number[])[] {
  if (indexes.length <= readMaxCodes) return [indexes];
  return Array.from({ length: Math.ceil(indexes.length / readMaxCodes) }, (_, i) =>
    indexes.slice(i * readMaxCodes, (i + 1) * readMaxCodes),
  );
}
