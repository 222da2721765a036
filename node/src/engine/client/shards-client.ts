// SPDX-License-Identifier: Apache-2.0
import { concatBytes, fromUtf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ErrorKind } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { encodeCommand } from '../../core/statemachine/command-codec.ts';
import { actedAt } from '../../core/statemachine/commands/base/actors.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import type { Changes } from '../../core/statemachine/reads/change-log.ts';
import { decodeReadResult, encodeReadOp } from '../../core/statemachine/reads/read-codec.ts';
import type { ReadOp, ReadResult } from '../../core/statemachine/reads/reads.ts';
import { resolutionOf } from '../../core/statemachine/reads/resolution.ts';
import type { LinkResolution } from '../../core/statemachine/reads/resolution.ts';
import { linkBeside } from '../../core/statemachine/reads/table.ts';
import type { CommandResult } from '../../core/statemachine/results/command-result.ts';
import { decodeResult } from '../../core/statemachine/results/result-codec.ts';
import type { AdminRequest, AdminResponse } from '../../ports/admin.ts';
import type { Clock, Timers } from '../../ports/clock.ts';
import type { ColdTier } from '../../ports/cold-tier.ts';
import type { KvReader } from '../../ports/kv-engine.ts';
import type { AnswerNotes, ForwardStatus } from '../../ports/peers.ts';
import type { Random } from '../../ports/random.ts';
import type { CallOptions, LaterResolution, ReadOptions, Shards } from '../../ports/shards.ts';
import type { BarrierOutcome, ClientRequest, EngineApi, ReadView } from '../contract/engine-api.ts';
import type { LeaseBoard } from '../contract/lease-board.ts';
import type { LinkVersions } from '../contract/link-versions.ts';
import type { ShardSignal } from '../contract/shard-signal.ts';
import { decodeList, encodeList, readModes } from '../wire/shard-payload.ts';
import { CachedResolver } from './cached-resolver.ts';
import { LeasedReader } from './leased-reader.ts';
import type { LinkCache } from './link-cache.ts';
import { LocalChanges } from './local-changes.ts';
import { TieredReader } from './tiered-reader.ts';

export interface ShardsClientOptions {
  readonly engine: EngineApi;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** RocksDB, if this thread shares it: then a linearizable read costs the engine only a barrier. */
  readonly reader: KvReader | undefined;
  /** Shows which links are changing; undefined on a thread that reads none. */
  readonly linkVersions?: LinkVersions | undefined;
  /** Shows the read leases of this node; undefined on a thread that reads no whole links. */
  readonly leaseBoard?: LeaseBoard | undefined;
  /** Shows when replicas here have applied entries; undefined on a thread that follows no changes. */
  readonly pulse?: ShardSignal | undefined;
  /** This thread's access to the chunks. */
  readonly coldTier: ColdTier;
  /** This thread's cache of resolved links. */
  readonly linkCache?: LinkCache | undefined;
}

interface Reply {
  readonly status: ForwardStatus;
  readonly payload: Uint8Array;
  readonly notes?: AnswerNotes | undefined;
}

interface Retried extends Omit<ClientRequest, 'timeoutMs'> {
  /** A part of the write may have been done before. */
  readonly mayBeDone?: boolean;
}

/**
 * Timeout of one attempt. A leader that hangs never answers, and by then there may be a new one. A retry is safe, because
 * the shard remembers mutations by their idempotency keys.
 */
const attemptMaxMs = 2000;
const firstBackoffMs = 10;
const maxBackoffMs = 500;
const linearizable = Uint8Array.of(readModes.linearizable);
const stale = Uint8Array.of(readModes.stale);
const hot = Uint8Array.of(readModes.hot);

/**
 * Sends the writes and reads of the services to the shards, and retries them until the deadline of the request. That is
 * safe, because mutations have idempotency keys.
 */
export class ShardsClient implements Shards {
  readonly #options: ShardsClientOptions;
  /** Undefined when this thread cannot read RocksDB. */
  readonly #tiers: TieredReader | undefined;
  /** Undefined when this thread cannot use the read leases of the node. */
  readonly #leased: LeasedReader | undefined;
  readonly #changes: LocalChanges | undefined;
  #map: ClusterMap | undefined;

  constructor(options: ShardsClientOptions) {
    this.#options = options;
    const { reader, coldTier, clock, leaseBoard: leases, linkVersions: versions, pulse } = options;
    const tiers = reader && new TieredReader(reader, coldTier, clock);
    this.#tiers = tiers;
    this.#changes = reader && pulse && new LocalChanges(reader, pulse, clock);
    this.#leased =
      reader && tiers && leases && versions && new LeasedReader({ reader, tiers, leases, versions, clock });
    options.engine.onMap((map) => {
      this.#map = map;
    });
  }

  map(): ClusterMap | undefined {
    return this.#map;
  }

  changesHere(shard: ShardId, after: number, withOwners: boolean): Changes | undefined {
    return this.#changes?.after(shard, after, withOwners);
  }

  async write(shard: ShardId, commands: readonly Command[], options: CallOptions): Promise<readonly CommandResult[]> {
    const payload = encodeList(actedAt(levelOf(this.#map), commands), encodeCommand);
    const deadlineMs = this.#deadline(options);
    let mayBeDone = false;
    for (let attempt = 0; ; attempt++) {
      const request = { kind: 'write', shard, payload, mayBeDone } as const;
      const { payload: answer } = await this.#retryUntil(request, deadlineMs);
      const results = decodeList(answer, decodeResult);
      mayBeDone ||= results.some((result) => result.kind !== 'lookAgain');
      // What took effect is remembered, so all of it can be asked again until the leader has seen every tier in time.
      if (results.every((result) => result.kind !== 'lookAgain')) return results;
      if (this.#options.clock.monotonicMs() + firstBackoffMs >= deadlineMs)
        throw new ServiceError(
          mayBeDone ? 'timeout' : 'unavailable',
          'the shard’s chunks changed repeatedly during the request; retry with the same idempotency key',
        );
      await this.#backoff(attempt);
    }
  }

  async read(shard: ShardId, operations: readonly ReadOp[], options: ReadOptions): Promise<readonly ReadResult[]> {
    const deadlineMs = this.#deadline(options);
    const tiers = this.#tiers;
    const [only] = operations;
    if (options.node !== undefined) return this.#readElsewhere(shard, operations, { ...options, deadlineMs });
    if (options.consistency === 'lease' && only?.type === 'link' && operations.length === 1) {
      const link = await this.#leased?.find(shard, only.code, deadlineMs);
      if (link !== undefined) return [link];
    }
    if (options.consistency !== 'stale' && tiers !== undefined) {
      const local = await this.#here(shard, deadlineMs, async (view) =>
        tiers.read(shard, view, operations, { deadlineMs, isHot: options.isHot }),
      );
      if (local !== undefined) {
        if (
          operations.some((operation) => this.#mayShowChange(shard, operation)) &&
          !(await this.#released(shard, deadlineMs))
        )
          throw new ServiceError('unavailable', 'timed out waiting for a change to the link to be confirmed');
        return local;
      }
    }
    return this.#readElsewhere(shard, operations, { ...options, deadlineMs });
  }

  async resolve(
    shard: ShardId,
    codes: readonly string[],
    options: ReadOptions,
  ): Promise<readonly (LinkResolution | LaterResolution)[]> {
    const tiers = this.#tiers;
    const { linkCache: cache, clock } = this.#options;
    const operations = (): ReadOp[] => codes.map((code) => ({ type: 'link', code }));
    if (options.consistency !== 'linearizable' || tiers === undefined || cache === undefined)
      return (await this.read(shard, operations(), options)).map(resolutionOf);
    const deadlineMs = this.#deadline(options);
    const { consistency } = options;
    const reads = {
      through: async (view: ReadView, missing: readonly ReadOp[]) => tiers.read(shard, view, missing, { deadlineMs }),
      anew: async (missing: readonly ReadOp[]) =>
        this.read(shard, missing, { consistency, timeoutMs: deadlineMs - clock.monotonicMs() }),
    };
    const resolver = new CachedResolver(cache, reads, shard, codes);
    const local = await this.#here(shard, deadlineMs, async (view) => resolver.resolve(view));
    if (local !== undefined) {
      return local.map((resolution, i) => {
        const code = codes[i] ?? '';
        if (resolution instanceof Promise)
          return resolution.then(async (later) => this.#whenReleased(shard, code, later, deadlineMs));
        return this.#isChanging(shard, code) ? this.#whenReleased(shard, code, resolution, deadlineMs) : resolution;
      });
    }
    return (await this.#readElsewhere(shard, operations(), { consistency, deadlineMs })).map(resolutionOf);
  }

  async admin(request: AdminRequest, options: CallOptions): Promise<AdminResponse> {
    const { promise, resolve, reject } = Promise.withResolvers<AdminResponse>();
    const cancel = this.#options.timers.after(options.timeoutMs, () =>
      reject(new ServiceError('timeout', 'the node did not respond in time')),
    );
    this.#options.engine.admin(request, resolve);
    return promise.finally(cancel);
  }

  #isChanging(shard: ShardId, code: string): boolean {
    const { linkVersions } = this.#options;
    return linkVersions?.isChanging(linkVersions.placeOf(shard, code)) === true;
  }

  /** Returns whether the result of a read may include a change of a link that is not released. Ask after the read. */
  #mayShowChange(shard: ShardId, operation: ReadOp): boolean {
    const beside = linkBeside(operation);
    return typeof beside === 'string' ? this.#isChanging(shard, beside) : beside;
  }

  async #released(shard: ShardId, deadlineMs: number): Promise<boolean> {
    const leftMs = Math.max(1, deadlineMs - this.#options.clock.monotonicMs());
    return new Promise((resolve) => this.#options.engine.released(shard, leftMs, resolve));
  }

  /** Holds what was read until no other replica can answer with what was before. */
  async #whenReleased(
    shard: ShardId,
    code: string,
    resolution: LinkResolution | undefined,
    deadlineMs: number,
  ): LaterResolution {
    const isSettled = !this.#isChanging(shard, code) || (await this.#released(shard, deadlineMs));
    return isSettled ? resolution : undefined;
  }

  /**
   * Reads through a view that is confirmed after the call, and retries when `use` resolves with undefined, because the
   * view was out of date. Resolves with undefined when this node has no replica to read: then the engine forwards the
   * read.
   */
  async #here<T>(
    shard: ShardId,
    deadlineMs: number,
    use: (view: ReadView) => Promise<readonly T[] | undefined>,
  ): Promise<readonly T[] | undefined> {
    for (let attempt = 0; ; attempt++) {
      const leftMs = deadlineMs - this.#options.clock.monotonicMs();
      if (leftMs <= 0) throw new ServiceError('unavailable', `shard ${shard} could not confirm the read in time`);
      const { promise, resolve } = Promise.withResolvers<BarrierOutcome>();
      this.#options.engine.barrier(shard, Math.max(1, leftMs), resolve);
      const outcome = await promise;
      if (outcome.kind === 'elsewhere') return undefined;
      if (outcome.kind === 'view') {
        const results = await use(outcome.view);
        if (results !== undefined) return results;
      }
      await this.#backoff(attempt);
    }
  }

  async #readElsewhere(
    shard: ShardId,
    operations: readonly ReadOp[],
    { consistency, onAge, isHot, node, deadlineMs }: Omit<ReadOptions, 'timeoutMs'> & { readonly deadlineMs: number },
  ): Promise<readonly ReadResult[]> {
    const mode = consistency === 'stale' ? stale : isHot === true ? hot : linearizable;
    const payload = concatBytes(mode, encodeList(operations, encodeReadOp));
    const { payload: answer, notes } = await this.#retryUntil({ kind: 'read', shard, payload, node }, deadlineMs);
    if (notes?.ageMs !== undefined) onAge?.(notes.ageMs);
    return decodeList(answer, decodeReadResult);
  }

  /** Retries until the time is over, or the shard turns out to have no majority, or no room. */
  async #retryUntil({ mayBeDone = false, ...request }: Retried, deadlineMs: number): Promise<Reply> {
    // Once the outcome of an attempt is unknown, that of the request is, whatever happens to later attempts.
    let isUnknown = mayBeDone;
    for (let attempt = 0; ; attempt++) {
      const leftMs = deadlineMs - this.#options.clock.monotonicMs();
      const reply = await this.#submit({ ...request, timeoutMs: Math.max(1, Math.min(leftMs, attemptMaxMs)) });
      if (reply.status === 'ok') return reply;
      const message = fromUtf8(reply.payload);
      if (reply.status === 'refused') throw new ServiceError('invalid', message);
      isUnknown ||= request.kind === 'write' && reply.status === 'timeout';
      const { lacksMajority = false, retryAfterMs } = reply.notes ?? {};
      if (
        lacksMajority ||
        retryAfterMs !== undefined ||
        this.#options.clock.monotonicMs() + firstBackoffMs >= deadlineMs
      ) {
        const hint = isUnknown ? '; an earlier attempt may have succeeded: retry with the same idempotency key' : '';
        throw new ServiceError(isUnknown ? 'timeout' : kindOf(reply.status), `${message}${hint}`, {
          lacksMajority,
          retryAfterMs,
        });
      }
      await this.#backoff(attempt);
    }
  }

  async #submit(request: ClientRequest): Promise<Reply> {
    return new Promise((resolve) => {
      this.#options.engine.submit(request, (status, payload, notes) => resolve({ status, payload, notes }));
    });
  }

  /** Full jitter, so that clients of one failure do not come back together. */
  async #backoff(attempt: number): Promise<void> {
    const boundMs = Math.min(maxBackoffMs, firstBackoffMs * 2 ** attempt);
    const delayMs = 1 + this.#options.random.int(Math.ceil(boundMs));
    await new Promise<void>((resolve) => {
      this.#options.timers.after(delayMs, resolve);
    });
  }

  #deadline(options: CallOptions): number {
    return this.#options.clock.monotonicMs() + options.timeoutMs;
  }
}

function kindOf(status: ForwardStatus): ErrorKind {
  if (status === 'timeout') return 'timeout';
  return status === 'overloaded' ? 'overloaded' : 'unavailable';
}
