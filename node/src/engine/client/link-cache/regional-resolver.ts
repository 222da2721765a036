// SPDX-License-Identifier: Apache-2.0
// In a multi-region cluster, confirming a read with the leader may need a cross-region round trip. Uncached links are
// therefore read under a lease if possible. This node's own lease is preferred, and also covers cold links. Otherwise,
// another node in the region reads the link under its lease. The leader confirms only the links that no lease covers,
// such as nonexistent ones.
import { concatBytes } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { decodeReadResult, encodeReadOp } from '../../../core/statemachine/reads/read-codec.ts';
import type { ReadOp, ReadResult } from '../../../core/statemachine/reads/reads.ts';
import { resolutionOf } from '../../../core/statemachine/reads/resolution.ts';
import type { DeferredResolution } from '../../../ports/shards.ts';
import type { EngineApi } from '../../contract/engine-api.ts';
import { decodeList, encodeList, readModes } from '../../wire/shard-payload.ts';
import type { ColdResolver, Resolutions, ShardRead } from './cold-resolver.ts';
import type { LeasedLinkReader } from './leased-link-reader.ts';

export interface RegionalResolverOptions {
  readonly engine: Pick<EngineApi, 'submit'>;
  readonly leased: LeasedLinkReader | undefined;
  readonly cold: ColdResolver;
}

/**
 * How long to wait for another node in the region. A node that takes longer may be hung, and asking the leader is then
 * faster.
 */
const regionTimeoutMs = 500;

export class RegionalResolver {
  readonly #options: RegionalResolverOptions;

  constructor(options: RegionalResolverOptions) {
    this.#options = options;
  }

  /**
   * Resolves the codes under a lease if possible. If no lease is available, this method awaits the leader's response
   * instead of returning deferred resolutions, so that the caller detects an unavailable shard.
   */
  async resolve(codes: readonly string[], read: ShardRead): Promise<Resolutions> {
    const slot = this.#options.leased?.heldSlot(read.shard);
    if (slot !== undefined) return codes.map(async (code) => this.#options.cold.resolveOne(code, slot, read));
    const results = await this.#readInRegion(read.shard, codes);
    if (results === undefined) return read.confirm(codes);
    const missing = codes.filter((_, i) => results[i]?.kind !== 'link');
    const confirmed = missing.length === 0 ? undefined : orUndefined(read.confirm(missing));
    let position = 0;
    const later = async (i: number): DeferredResolution => (await confirmed)?.[i];
    return results.map((result) => (result.kind === 'link' ? resolutionOf(result) : later(position++)));
  }

  /**
   * Reads a link under the lease of another node in this region. Returns undefined if this node holds its own lease.
   */
  async findInRegion(shard: ShardId, code: string): Promise<ReadResult | undefined> {
    if (this.#options.leased?.heldSlot(shard) !== undefined) return undefined;
    const [result] = (await this.#readInRegion(shard, [code])) ?? [];
    return result?.kind === 'link' ? result : undefined;
  }

  async #readInRegion(shard: ShardId, codes: readonly string[]): Promise<readonly ReadResult[] | undefined> {
    const operations = codes.map((code): ReadOp => ({ type: 'link', code }));
    const payload = concatBytes(Uint8Array.of(readModes.lease), encodeList(operations, encodeReadOp));
    const reply = await new Promise<Uint8Array | undefined>((resolve) => {
      this.#options.engine.submit({ kind: 'read', shard, payload, timeoutMs: regionTimeoutMs }, (status, bytes) =>
        resolve(status === 'ok' ? bytes : undefined),
      );
    });
    return reply && decodeList(reply, decodeReadResult);
  }
}

async function orUndefined<T>(work: Promise<T>): Promise<T | undefined> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof ServiceError) return undefined;
    throw error;
  }
}
