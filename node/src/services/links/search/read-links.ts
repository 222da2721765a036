// SPDX-License-Identifier: Apache-2.0
// Reads many links by code, in batches per shard, and determines their status.
import type { LinkStatus } from '@shortlink/common/links/link-status.ts';
import { isRemoval } from '../../../core/links/rows/link-history.ts';
import type { LinkVersion } from '../../../core/links/rows/link-history.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { IndexedLink } from '../../../ports/search-index.ts';
import type { ReadOptions, Shards } from '../../../ports/shards.ts';
import { currentMap, shardOfCode } from '../../shared/find-shard.ts';
import { keptUntilMs } from '../fields/link-retention.ts';
import type { LinkRetention } from '../fields/link-retention.ts';
import { usedVisits } from '../visit/visit-limits.ts';

export interface LinkSource extends LinkRetention {
  readonly shards: Shards;
  readonly clock: Clock;
  readonly historyMs: number;
}

export interface LinkState extends IndexedLink {
  /** Set if the link is live and has a visit limit. */
  readonly usedVisits?: number | undefined;
  readonly removedAtMs?: number | undefined;
  readonly removedBy?: string | undefined;
}

/** This many histories of the maximum size fit in one message between nodes. */
const historiesPerRead = 50;

/** This many links of the maximum size fit in one message between nodes. */
export const linksPerRead = 250;

/** Returns the links that are live and, if `withRemoved` is true, those that are still kept. @throws ServiceError */
export async function readLinks(
  source: LinkSource,
  codes: readonly string[],
  options: ReadOptions,
  withRemoved = true,
): Promise<ReadonlyMap<string, LinkState>> {
  const live = await readLive(source.shards, codes, options);
  const missing = withRemoved ? codes.filter((code) => !live.has(code)) : [];
  const states = await Promise.all([
    withStatus(source, [...live.values()], options),
    readRemoved(source, missing, options),
  ]);
  return new Map(states.flat().map((link) => [link.code, link]));
}

/** @throws ServiceError */
export async function withStatus(
  { shards, clock }: Pick<LinkSource, 'shards' | 'clock'>,
  links: readonly Link[],
  options: ReadOptions,
): Promise<readonly LinkState[]> {
  const visits = await usedVisits(shards, links, options);
  const nowMs = clock.nowMs();
  return links.map((link, i): LinkState => {
    const used = link.maxVisits === undefined ? undefined : visits[i];
    const status = statusOf(link, used, nowMs);
    const { validFromMs = 0, expiresAtMs } = link;
    const statusUntilMs = status === 'scheduled' ? Math.min(validFromMs, expiresAtMs ?? Infinity) : expiresAtMs;
    return { ...link, status, statusUntilMs, usedVisits: used };
  });
}

function statusOf(link: Link, used: number | undefined, nowMs: number): LinkStatus {
  if (link.block !== undefined) return 'blocked';
  if (link.disabled) return 'disabled';
  if ((used ?? 0) >= (link.maxVisits ?? Infinity)) return 'usedUp';
  return (link.validFromMs ?? 0) <= nowMs ? 'active' : 'scheduled';
}

/** Returns the last version of each deleted or expired link that is still kept. @throws ServiceError */
export async function readRemoved(
  source: LinkSource,
  codes: readonly string[],
  options: ReadOptions,
): Promise<readonly LinkState[]> {
  const { shards } = source;
  const map = currentMap(shards);
  const links: LinkState[] = [];
  for (const [shard, own] of Map.groupBy(codes, (code) => shardOfCode(map, code))) {
    const operations = own.map((code) => ({ type: 'linkHistory', code }) as const);
    for (let i = 0; i < own.length; i += historiesPerRead) {
      for (const result of await shards.read(shard, operations.slice(i, i + historiesPerRead), options)) {
        const latest = result.kind === 'linkHistory' ? result.versions[0] : undefined;
        const link = latest && keptLink(source, latest);
        if (link !== undefined) links.push(link);
      }
    }
  }
  return links;
}

/** Returns undefined unless the version is a removal. The shard can still have a link whose retention has ended. */
export function keptLink(source: LinkSource, version: LinkVersion): LinkState | undefined {
  const { link, action, timeMs, actor } = version;
  const statusUntilMs = keptUntilMs(source, version);
  if (!isRemoval(action) || (statusUntilMs ?? Infinity) <= source.clock.nowMs()) return undefined;
  return { ...link, status: action, statusUntilMs, removedAtMs: timeMs, removedBy: actor };
}

async function readLive(
  shards: Shards,
  codes: readonly string[],
  options: ReadOptions,
): Promise<ReadonlyMap<string, Link>> {
  const map = currentMap(shards);
  const links = new Map<string, Link>();
  const reads = [];
  for (const [shard, own] of Map.groupBy(codes, (code) => shardOfCode(map, code))) {
    const operations = own.map((code) => ({ type: 'link', code }) as const);
    for (let i = 0; i < own.length; i += linksPerRead)
      reads.push(shards.read(shard, operations.slice(i, i + linksPerRead), options));
  }
  for (const result of (await Promise.all(reads)).flat())
    if (result.kind === 'link') links.set(result.link.code, result.link);
  return links;
}
