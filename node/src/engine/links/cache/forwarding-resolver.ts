// SPDX-License-Identifier: Apache-2.0
// Confirming a read takes a quorum round, which may even cross regions. Uncached links are therefore read under a lease
// if possible. This node's own lease is preferred. Otherwise, another node in the region reads the link under its lease.
// A quorum confirms only the links that no lease covers, such as nonexistent ones.
import { concatBytes } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { resolutionOf } from '../../../core/links/reads/resolution.ts';
import type { ReadOp, ReadResult } from '../../../core/statemachine/reads/base/reads.ts';
import { decodeReadResult, encodeReadOp } from '../../../core/statemachine/reads/read-codec.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { DeferredResolution } from '../../../ports/shards.ts';
import type { EngineApi } from '../../contract/engine-api.ts';
import { firstGatewaySlot } from '../../contract/lease-board.ts';
import type { LeaseBoard } from '../../contract/lease-board.ts';
import { decodeList, encodeList, readModes } from '../../wire/shard-payload.ts';
import type { ColdResolver, Resolutions, ShardRead } from './cold-resolver.ts';
import type { LeasedLinkReader } from './leased-link-reader.ts';
import type { LinkCache } from './link-cache.ts';

export interface ForwardingResolverOptions {
  readonly engine: Pick<EngineApi, 'submit'>;
  readonly clock: Clock;
  readonly map: () => ClusterMap | undefined;
  readonly leased: LeasedLinkReader | undefined;
  readonly cold: ColdResolver;
  readonly leaseBoard?: LeaseBoard | undefined;
  readonly linkCache?: LinkCache | undefined;
}

/** How long to wait for the other node. A node that takes longer may be hung, and a quorum read is then faster. */
const forwardTimeoutMs = 500;
/** Within one region, a quorum read is cheap, so a shard whose lease read failed is not tried again for this long. */
const pauseMs = 1000;

export class ForwardingResolver {
  readonly #options: ForwardingResolverOptions;
  readonly #pausedUntilMs = new Map<ShardId, number>();

  constructor(options: ForwardingResolverOptions) {
    this.#options = options;
  }

  /**
   * Resolves the codes under a lease if possible. If no lease is available, this method awaits the leader's response
   * instead of returning deferred resolutions, so that the caller detects an unavailable shard.
   */
  async resolve(codes: readonly string[], read: ShardRead): Promise<Resolutions> {
    const { leased, cold, map } = this.#options;
    const slot = leased?.heldSlot(read.shard);
    if (slot !== undefined) {
      if (map()?.regions === undefined) return cold.resolve(codes, read);
      return codes.map(async (code) => cold.resolveOne(code, slot, read));
    }
    const results = await this.#forwardAndCache(codes, read);
    if (results === undefined) return read.confirm(codes);
    const missing = codes.filter((_, i) => results[i]?.kind !== 'link');
    const confirmed = missing.length === 0 ? undefined : read.confirm(missing);
    let position = 0;
    const later = async (i: number): DeferredResolution => (await confirmed)?.[i];
    return results.map((result) => (result.kind === 'link' ? resolutionOf(result) : later(position++)));
  }

  /** Reads a link under the lease of another node. Returns undefined if this node's replica holds a lease. */
  async find(shard: ShardId, code: string, deadlineMs: number): Promise<ReadResult | undefined> {
    if (this.#options.leased?.heldSlot(shard) !== undefined) return undefined;
    const [result] = (await this.#forward(shard, [code], deadlineMs)) ?? [];
    return result?.kind === 'link' ? result : undefined;
  }

  /** Under a gateway lease, caches the links with the slot and versions from before the read (L-I12). */
  async #forwardAndCache(
    codes: readonly string[],
    { shard, deadlineMs }: ShardRead,
  ): Promise<ReadResult[] | undefined> {
    const { leaseBoard, linkCache: cache } = this.#options;
    const slot = leaseBoard?.read(shard)?.slot;
    if (cache === undefined || slot === undefined || slot < firstGatewaySlot)
      return this.#forward(shard, codes, deadlineMs);
    const stamped = codes.map((code) => ({ code, stamp: cache.stamp(shard, code) }));
    const results = await this.#forward(shard, codes, deadlineMs);
    for (const [i, { code, stamp }] of stamped.entries()) {
      const result = results?.[i];
      cache.missed();
      if (result?.kind === 'link') cache.put(code, stamp, { slot, resolution: resolutionOf(result) });
    }
    return results;
  }

  async #forward(shard: ShardId, codes: readonly string[], deadlineMs: number): Promise<ReadResult[] | undefined> {
    const { engine, clock, map } = this.#options;
    const nowMs = clock.monotonicMs();
    const timeoutMs = Math.min(forwardTimeoutMs, deadlineMs - nowMs);
    const isPaused = nowMs < (this.#pausedUntilMs.get(shard) ?? nowMs);
    if (isPaused || timeoutMs < 1) return undefined;
    const operations = codes.map((code): ReadOp => ({ type: 'link', code }));
    const payload = concatBytes(Uint8Array.of(readModes.lease), encodeList(operations, encodeReadOp));
    const reply = await new Promise<Uint8Array | undefined>((resolve) => {
      engine.submit({ kind: 'read', shard, payload, timeoutMs }, (status, bytes) =>
        resolve(status === 'ok' ? bytes : undefined),
      );
    });
    if (reply !== undefined) return decodeList(reply, decodeReadResult);
    if (map()?.regions === undefined) this.#pausedUntilMs.set(shard, clock.monotonicMs() + pauseMs);
    return undefined;
  }
}
