// SPDX-License-Identifier: Apache-2.0
// The way from a service to the shards. Read `local-reads.ts` next for reads, and `../host/router.ts` for writes.
import { concatBytes, fromUtf8 } from '@shortlink/common/bytes.ts';
import type { ErrorReason } from '@shortlink/common/error-reasons.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ErrorKind } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { isReplaced } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { visitReadOf } from '../../core/links/reads/link-reads.ts';
import { resolutionOf } from '../../core/links/reads/resolution.ts';
import type { LinkResolution } from '../../core/links/reads/resolution.ts';
import { encodeCommand } from '../../core/statemachine/command-codec.ts';
import { isMaintenance } from '../../core/statemachine/commands/table.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import type { Changes } from '../../core/statemachine/reads/base/change-log.ts';
import type { ReadOp, ReadResult } from '../../core/statemachine/reads/base/reads.ts';
import { decodeReadResult, encodeReadOp } from '../../core/statemachine/reads/read-codec.ts';
import { readRevealsChange, specOfRead } from '../../core/statemachine/reads/table.ts';
import type { CommandResult } from '../../core/statemachine/results/command-result.ts';
import { decodeResult } from '../../core/statemachine/results/result-codec.ts';
import type { AdminRequest, AdminResponse } from '../../ports/admin.ts';
import type { Clock, Timers } from '../../ports/clock.ts';
import type { ColdTier } from '../../ports/cold-tier.ts';
import { deadlineExceeded, remainingMs } from '../../ports/deadline.ts';
import type { KvReader } from '../../ports/kv-engine.ts';
import type { ResponseMetadata, ForwardStatus } from '../../ports/peers.ts';
import type { Random } from '../../ports/random.ts';
import type { CallOptions, DeferredResolution, ReadOptions, Shards } from '../../ports/shards.ts';
import type { BarrierOutcome, ClientRequest, EngineApi, ReadView } from '../contract/engine-api.ts';
import type { LeaseBoard } from '../contract/lease-board.ts';
import type { LinkVersions } from '../contract/link-versions.ts';
import type { ShardSignal } from '../contract/shard-signal.ts';
import { ColdResolver } from '../links/cache/cold-resolver.ts';
import type { ColdResolverOptions, Resolutions } from '../links/cache/cold-resolver.ts';
import { ConfirmedResolver } from '../links/cache/confirmed-resolver.ts';
import { ForwardingResolver } from '../links/cache/forwarding-resolver.ts';
import { LeasedLinkReader } from '../links/cache/leased-link-reader.ts';
import type { LinkCache } from '../links/cache/link-cache.ts';
import { decodeList, encodeList, readModes } from '../wire/shard-payload.ts';
import { LocalChanges } from './local-changes.ts';
import { isSeparable, isUnapplied, movedError, ownersOfCommands, ownersOfReads, sendToOwners } from './new-owners.ts';
import { ReleaseCheck } from './release-check.ts';
import { TieredReader } from './tiered-reader.ts';

export interface ShardsClientOptions {
  readonly engine: EngineApi;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** Direct access to RocksDB, if any. With it, a linearizable read needs only a barrier from the engine. */
  readonly reader: KvReader | undefined;
  /** Tracks which links are changing. Undefined on a thread that reads no links. */
  readonly linkVersions?: LinkVersions | undefined;
  /** This node's read leases. If undefined, this client does not use leases to read links. */
  readonly leaseBoard?: LeaseBoard | undefined;
  /** Signals that a local replica has applied entries. Undefined on a thread that watches no changes. */
  readonly pulse?: ShardSignal | undefined;
  readonly coldTier: ColdTier;
  /** This thread's cache of resolved links. */
  readonly linkCache?: LinkCache | undefined;
  /** Selects the codes that `resolve` reads from chunks under the lease. */
  readonly knownLinks?: ColdResolverOptions['known'];
}

interface Reply {
  readonly status: ForwardStatus;
  readonly payload: Uint8Array;
  readonly notes?: ResponseMetadata | undefined;
}

/** The state of one call across its attempts. */
interface Call {
  readonly deadlineMs: number;
  /**
   * True once a write attempt has been made that may have taken effect. The outcome stays unknown until a retry
   * succeeds.
   */
  mayBeDone: boolean;
}

/** The timeout of each attempt. A hung leader never responds, and may already have been replaced. */
const attemptMaxMs = 2000;
const firstBackoffMs = 10;
const maxBackoffMs = 500;
const linearizable = Uint8Array.of(readModes.linearizable);
const stale = Uint8Array.of(readModes.stale);
const hot = Uint8Array.of(readModes.hot);

/**
 * Implements `Shards` for the services on one thread. Writes go to the engine, which routes them to the leader.
 * Linearizable reads get a barrier from the engine and then read RocksDB directly, or are forwarded if there is no
 * usable local replica. Requests are retried until their deadline, which is safe because writes have idempotency keys.
 */
export class ShardsClient implements Shards {
  readonly #options: ShardsClientOptions;
  /** Undefined if this thread cannot read RocksDB. */
  readonly #tiers: TieredReader | undefined;
  /** Undefined if this thread cannot use the node's read leases. */
  readonly #leased: LeasedLinkReader | undefined;
  readonly #changes: LocalChanges | undefined;
  readonly #forwarding: ForwardingResolver;
  #map: ClusterMap | undefined;

  constructor(options: ShardsClientOptions) {
    this.#options = options;
    const { reader, coldTier, clock, leaseBoard: leases, linkVersions: versions, pulse } = options;
    const tiers = reader && new TieredReader(reader, coldTier, clock);
    this.#tiers = tiers;
    this.#changes = reader && pulse && new LocalChanges(reader, pulse, clock);
    this.#leased =
      reader && tiers && leases && versions && new LeasedLinkReader({ reader, tiers, leases, versions, clock });
    const cold = new ColdResolver({ leased: this.#leased, known: options.knownLinks, cache: options.linkCache });
    this.#forwarding = new ForwardingResolver({ ...options, map: () => this.#map, leased: this.#leased, cold });
    options.engine.onMap((map) => {
      this.#map = map;
    });
  }

  map(): ClusterMap | undefined {
    return this.#map;
  }

  localChanges(shard: ShardId, after: number, withOwners: boolean): Changes | undefined {
    return isReplaced(this.#map, shard) ? undefined : this.#changes?.after(shard, after, withOwners);
  }

  async write(shard: ShardId, commands: readonly Command[], options: CallOptions): Promise<readonly CommandResult[]> {
    return this.#write(shard, commands, { deadlineMs: options.deadlineMs, mayBeDone: false });
  }

  async #write(shard: ShardId, commands: readonly Command[], call: Call): Promise<readonly CommandResult[]> {
    const payload = encodeList(commands, encodeCommand);
    const isAboutShard = (): boolean => commands.every(isMaintenance);
    for (let attempt = 0; ; attempt++) {
      const newer = this.#mapWithout(shard, isAboutShard);
      const owners = newer && ownersOfCommands(newer, commands);
      // Target shards inherit the idempotency rows, so a command that maps to one shard can simply be resent.
      if (owners !== undefined) {
        const mayBeDone = call.mayBeDone || new Set(owners).size > 1;
        return sendToOwners(commands, owners, async (owner, own) => this.#write(owner, own, { ...call, mayBeDone }));
      }
      if (newer !== undefined && (!call.mayBeDone || commands.every(isSeparable)))
        throw movedError(shard, call.mayBeDone);
      const isRerouted = (): boolean => newer === undefined && isReplaced(this.#map, shard) && !isAboutShard();
      const reply = await this.#retryUntil({ kind: 'write', shard, payload }, call, isRerouted);
      if (reply.status !== 'ok') continue;
      const results = decodeList(reply.payload, decodeResult);
      if (!results.some(isUnapplied)) return results;
      // SP-I4: A split or merge closed the shard before this attempt. The shard did not record the rejected commands.
      if (newer !== undefined) {
        if (results.every(isUnapplied) && commands.every((command) => 'dedup' in command)) throw movedError(shard);
        throw new ServiceError('timeout', `shard ${shard} was split or merged; the outcome of the write is unknown`);
      }
      // The shard deduplicates the commands that took effect, so the whole batch can be resent.
      call.mayBeDone ||= !results.every(isUnapplied);
      if (results.some(({ kind }) => kind === 'moved')) await this.#awaitSwitch(shard, attempt, call);
      else
        await this.#pause(
          attempt,
          call,
          'the shard’s chunks changed repeatedly during the request; retry with the same idempotency key',
        );
    }
  }

  async read(shard: ShardId, operations: readonly ReadOp[], options: ReadOptions): Promise<readonly ReadResult[]> {
    const call = { deadlineMs: options.deadlineMs, mayBeDone: false };
    for (let attempt = 0; ; attempt++) {
      const newer = this.#mapWithout(shard, () => operations.every((one) => specOfRead(one).isMaintenance === true));
      if (newer !== undefined) {
        const owners = ownersOfReads(newer, operations);
        if (owners === undefined) throw movedError(shard);
        return sendToOwners(operations, owners, async (owner, own) => this.read(owner, own, options));
      }
      const results = await this.#readAt(shard, operations, options);
      if (!results.some(({ kind }) => kind === 'moved')) return results;
      await this.#awaitSwitch(shard, attempt, call);
    }
  }

  /**
   * Returns the current map if a split or merge has replaced the shard. Returns undefined otherwise, and also for
   * maintenance requests (`isAboutShard`), which must still go to the old shard.
   */
  #mapWithout(shard: ShardId, isAboutShard: () => boolean): ClusterMap | undefined {
    return isReplaced(this.#map, shard) && !isAboutShard() ? this.#map : undefined;
  }

  /** Waits briefly for a split or merge to finish, so that the shard reopens or is replaced. */
  async #awaitSwitch(shard: ShardId, attempt: number, call: Call): Promise<void> {
    if (isReplaced(this.#map, shard)) return;
    await this.#pause(Math.min(attempt, 2), call, `shard ${shard} is being split or merged; try again`);
  }

  /** Backs off before a retry. @throws ServiceError with `message` if there is no time left to retry. */
  async #pause(attempt: number, { deadlineMs, mayBeDone }: Call, message: string): Promise<void> {
    if (!this.#isLate(deadlineMs)) await this.#backoff(attempt);
    if (this.#isLate(deadlineMs)) throw new ServiceError(mayBeDone ? 'timeout' : 'unavailable', message);
  }

  async #readAt(shard: ShardId, operations: readonly ReadOp[], options: ReadOptions): Promise<readonly ReadResult[]> {
    const { deadlineMs } = options;
    const tiers = this.#tiers;
    const [only] = operations;
    if (options.node !== undefined) return this.#readElsewhere(shard, operations, options);
    if (options.consistency === 'lease' && only?.type === 'link' && operations.length === 1) {
      const link =
        (await this.#leased?.find(shard, only.code, deadlineMs)) ??
        (await this.#forwarding.find(shard, only.code, deadlineMs));
      if (link !== undefined) return [link];
    }
    if (options.consistency !== 'stale' && tiers !== undefined) {
      const check = new ReleaseCheck(this.#options, shard);
      const local = await this.#readLocal(shard, deadlineMs, async (view) =>
        tiers.read(shard, view, operations, { deadlineMs, isHot: options.isHot }),
      );
      if (local !== undefined) {
        const mayShowChange = operations.some((one) => readRevealsChange(one, (code) => check.isChanging(code)));
        if (!mayShowChange || (await check.released(deadlineMs))) return local;
        // The wait also fails if the local replica is removed, in which case the read is forwarded.
        if (this.#isLate(deadlineMs))
          throw new ServiceError('unavailable', 'timed out waiting for a change to the link to be confirmed');
      }
    }
    return this.#readElsewhere(shard, operations, options);
  }

  async resolve(shard: ShardId, codes: readonly string[], options: ReadOptions): Promise<Resolutions> {
    if (options.consistency !== 'linearizable' || isReplaced(this.#map, shard))
      return this.#resolve(shard, codes, options);
    const { deadlineMs } = options;
    const confirm = async (some: readonly string[]): Promise<Resolutions> => this.#resolve(shard, some, options);
    return this.#forwarding.resolve(codes, { shard, deadlineMs, confirm });
  }

  async #resolve(shard: ShardId, codes: readonly string[], options: ReadOptions): Promise<Resolutions> {
    const tiers = this.#tiers;
    const { linkCache: cache } = this.#options;
    if (
      options.consistency !== 'linearizable' ||
      tiers === undefined ||
      cache === undefined ||
      isReplaced(this.#map, shard)
    )
      return this.#resolveUncached(shard, codes, options);
    const { consistency, deadlineMs } = options;
    const reads = {
      withView: async (view: ReadView, missing: readonly ReadOp[]) => tiers.read(shard, view, missing, { deadlineMs }),
      withNewView: async (some: readonly string[]) => this.#resolveUncached(shard, some, { consistency, deadlineMs }),
    };
    const check = new ReleaseCheck(this.#options, shard);
    const resolver = new ConfirmedResolver(cache, reads, shard, codes);
    const local = await this.#readLocal(shard, deadlineMs, async (view) =>
      view.isClosed === true ? [] : resolver.resolve(view),
    );
    if (local?.length === codes.length) {
      return local.map((resolution, i) => {
        const code = codes[i] ?? '';
        if (resolution instanceof Promise)
          return resolution.then(async (later) => this.#whenReleased(check, code, later, deadlineMs));
        return check.isChanging(code) ? this.#whenReleased(check, code, resolution, deadlineMs) : resolution;
      });
    }
    const operations = codes.map((code) => visitReadOf(this.#map, code));
    const forwarded =
      local === undefined ? await this.#readElsewhere(shard, operations, { consistency, deadlineMs }) : [];
    const isResolved = forwarded.length > 0 && forwarded.every(({ kind }) => kind !== 'moved');
    return isResolved ? forwarded.map(resolutionOf) : reads.withNewView(codes);
  }

  async #resolveUncached(shard: ShardId, codes: readonly string[], options: ReadOptions): Promise<LinkResolution[]> {
    const operations = codes.map((code) => visitReadOf(this.#map, code));
    return (await this.read(shard, operations, options)).map(resolutionOf);
  }

  async admin(request: AdminRequest, options: CallOptions): Promise<AdminResponse> {
    const leftMs = remainingMs(this.#options.clock, options);
    if (leftMs === 0) throw deadlineExceeded();
    const { promise, resolve, reject } = Promise.withResolvers<AdminResponse>();
    const cancel = this.#options.timers.after(leftMs, () =>
      reject(new ServiceError('timeout', 'the node did not respond in time')),
    );
    this.#options.engine.admin(request, resolve);
    return promise.finally(cancel);
  }

  /** Delays a result until no other replica can still return the link's previous state, or reads it again. */
  async #whenReleased(
    check: ReleaseCheck,
    code: string,
    resolution: LinkResolution | undefined,
    deadlineMs: number,
  ): DeferredResolution {
    if (!check.isChanging(code) || (await check.released(deadlineMs))) return resolution;
    if (this.#isLate(deadlineMs)) return undefined;
    const [again] = await this.#resolveUncached(check.shard, [code], { consistency: 'linearizable', deadlineMs });
    return again;
  }

  /**
   * Reads through a newly confirmed view, and retries if `use` resolves with undefined because the view was stale.
   * Resolves with undefined if there is no usable local replica, in which case the read must be forwarded.
   */
  async #readLocal<T>(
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
    { consistency, onAge, isHot, node, deadlineMs }: ReadOptions,
  ): Promise<readonly ReadResult[]> {
    const mode = consistency === 'stale' ? stale : isHot === true ? hot : linearizable;
    const payload = concatBytes(mode, encodeList(operations, encodeReadOp));
    const { payload: body, notes } = await this.#retryUntil(
      { kind: 'read', shard, payload, node },
      { deadlineMs, mayBeDone: false },
    );
    if (notes?.ageMs !== undefined) onAge?.(notes.ageMs);
    return decodeList(body, decodeReadResult);
  }

  /** Retries until the deadline, or until the shard lacks a quorum or disk space. Returns a failure if `isRerouted`. */
  async #retryUntil(request: Omit<ClientRequest, 'timeoutMs'>, call: Call, isRerouted?: () => boolean): Promise<Reply> {
    const { deadlineMs } = call;
    for (let attempt = 0; ; attempt++) {
      const leftMs = deadlineMs - this.#options.clock.monotonicMs();
      if (leftMs <= 0) throw deadlineExceeded();
      const reply = await this.#submit({ ...request, timeoutMs: Math.max(1, Math.min(leftMs, attemptMaxMs)) });
      if (reply.status === 'ok') return reply;
      const message = fromUtf8(reply.payload);
      if (reply.status === 'refused') throw new ServiceError('invalid', message);
      call.mayBeDone ||= request.kind === 'write' && reply.status === 'timeout';
      const { lacksQuorum = false, retryAfterMs } = reply.notes ?? {};
      const isLate = this.#isLate(deadlineMs);
      if (!isLate && isRerouted?.() === true) return reply;
      if (!isLate && !lacksQuorum && retryAfterMs === undefined) {
        await this.#backoff(attempt);
        if (!this.#isLate(deadlineMs)) continue;
      }
      const hint = call.mayBeDone ? '; an earlier attempt may have succeeded: retry with the same idempotency key' : '';
      const kind = call.mayBeDone ? 'timeout' : kindOf(reply.status);
      throw new ServiceError(kind, `${message}${hint}`, { reason: reasonOf(reply), retryAfterMs });
    }
  }

  /** Whether too little time remains for another attempt. */
  #isLate(deadlineMs: number): boolean {
    return this.#options.clock.monotonicMs() + firstBackoffMs >= deadlineMs;
  }

  async #submit(request: ClientRequest): Promise<Reply> {
    return new Promise((resolve) => {
      this.#options.engine.submit(request, (status, payload, notes) => resolve({ status, payload, notes }));
    });
  }

  /** Uses full jitter, so that clients hit by the same failure do not retry together. */
  async #backoff(attempt: number): Promise<void> {
    const boundMs = Math.min(maxBackoffMs, firstBackoffMs * 2 ** attempt);
    const delayMs = 1 + this.#options.random.int(Math.ceil(boundMs));
    await new Promise<void>((resolve) => {
      this.#options.timers.after(delayMs, resolve);
    });
  }
}

function kindOf(status: ForwardStatus): ErrorKind {
  return status === 'timeout' || status === 'overloaded' ? status : 'unavailable';
}

function reasonOf({ notes }: Reply): ErrorReason | undefined {
  if (notes?.isSalvaged === true) return 'salvaged';
  return notes?.lacksQuorum === true ? 'noQuorum' : undefined;
}
