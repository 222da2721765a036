// SPDX-License-Identifier: Apache-2.0
import { createHash } from 'node:crypto';
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { defined } from '@shortlink/common/assert.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { sha256 } from '../../adapters/system/sha256.ts';
import { applyMetaCommand } from '../../core/cluster/apply-meta.ts';
import type { ClusterMap, ShardInfo } from '../../core/cluster/cluster-map.ts';
import { emptyMetaState } from '../../core/cluster/meta-state.ts';
import { annotateCommands } from '../../core/links/annotate-commands.ts';
import { visitReadOf } from '../../core/links/reads/link-reads.ts';
import { resolutionOf } from '../../core/links/reads/resolution.ts';
import type { LinkResolution } from '../../core/links/reads/resolution.ts';
import { applyEntry } from '../../core/statemachine/apply.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import { encodeEntry } from '../../core/statemachine/entry-codec.ts';
import { prepareCommands } from '../../core/statemachine/prepare.ts';
import type { Changes } from '../../core/statemachine/reads/base/change-log.ts';
import type { ReadOp, ReadResult } from '../../core/statemachine/reads/base/reads.ts';
import { executeRead } from '../../core/statemachine/reads/execute-read.ts';
import type { CommandResult } from '../../core/statemachine/results/command-result.ts';
import { eventRunLevel } from '../../core/statemachine/rows/event-run.ts';
import { shardStateKey } from '../../core/statemachine/rows/keys.ts';
import { emptyConfState, encodeShardState, initialShardState } from '../../core/statemachine/state/shard-state.ts';
import type { ShardState } from '../../core/statemachine/state/shard-state.ts';
import { StateTx } from '../../core/statemachine/state/state-tx.ts';
import { MemoryState } from '../../core/statemachine/testing/memory-state.ts';
import type { AdminRequest, AdminResponse } from '../../ports/admin.ts';
import type { RingReport } from '../../ports/ring-report.ts';
import type { CallOptions, DeferredResolution, ReadOptions, Shards } from '../../ports/shards.ts';
import type { ServiceDependencies } from '../shared/dependencies.ts';
import { currentMap, shardOfCommand } from '../shared/find-shard.ts';
import { FakeLog } from './fake-log.ts';

const startMs = Date.UTC(2030, 0, 1);
const oneVoter = { ...emptyConfState, voters: [1] };

interface FakeShard {
  readonly info: ShardInfo;
  readonly state: ShardState;
  readonly rows: MemoryState;
  readonly log: FakeLog;
}

/** Applies the first leader's empty entry, because a real shard serves no requests until that entry is applied. */
function electedShard(info: ShardInfo): FakeShard {
  const [state, rows, log] = [initialShardState(oneVoter), new MemoryState(), new FakeLog()];
  const scope = { shard: info.id, slot: 1 };
  const tx = new StateTx(rows, scope);
  applyEntry(state, { index: 1, term: 1, data: emptyBytes }, tx);
  rows.commit(tx);
  log.add(state, [], { reader: rows, scope, generations: state.generations });
  return { info, state, rows, log };
}

export interface FakeCall {
  readonly type: 'write' | 'read';
  readonly shard: ShardId;
  readonly count: number;
  readonly options: CallOptions;
}

/**
 * A single-process cluster without Raft. It runs the real state machine on in-memory rows and supports fault injection.
 */
export class FakeShards implements Shards {
  readonly calls: FakeCall[] = [];
  readonly adminRequests: AdminRequest[] = [];
  nowMs = startMs;
  /** How far the reading node's clock is ahead of the leaders' clocks. */
  readerAheadMs = 0;
  /** For each shard in this map, every call throws the given error. */
  readonly failures = new Map<ShardId, ServiceError>();
  /** A read fails if its `node` option names one of these nodes. */
  readonly downNodes = new Set<string>();
  /** Overrides the response of `admin`, which otherwise behaves like a healthy node. */
  adminResponse: AdminResponse | undefined;
  problems: readonly HealthProblem[] = [];
  formed = true;
  staleAgeMs = 1200;
  /** Set this to a different ID to simulate a cluster that was restored from the current rows. */
  clusterId: string | undefined;
  rebuilt: ClusterMap['policy']['rebuilt'];
  /** Set this to false to simulate a cluster that was formed without this policy. */
  keepsExpiredLinks = true;
  /** Set this to undefined to simulate a cluster that was formed without alias records. */
  aliasRecordRebuilds: number | undefined = 0;
  /** The feature level of the cluster. */
  level = newestLevel;
  /** The leaders' setting of `links.unambiguousCodes`. */
  unambiguousCodes = false;
  /** If false, entries have no owner notes, like some in stored logs. */
  notesOwners = true;
  /** How long events are kept. 0 disables the audit log. */
  eventsKeepMs = 0;
  /** If false, every create has its own event row, as it does below `eventRunLevel`. */
  recordsRuns = true;
  /** If false, this node has no replicas, so it must fetch changes from other nodes. */
  hasReplicas = true;
  /** Calls wait for this promise before they start. */
  gate: Promise<void> = Promise.resolve();
  /**
   * The codes and keys that are treated as cold. Each maps to a promise that resolves when the simulated chunk read
   * completes.
   */
  readonly chunks = new Map<string, Promise<void>>();
  #map: ClusterMap;
  readonly #shards: ReadonlyMap<ShardId, FakeShard>;
  #draws = 0;

  /** `starts` lists the first routing key of every shard except the first, in order. */
  constructor(starts: readonly string[] = []) {
    this.#map = fakeMap(starts);
    this.#shards = new Map(this.#map.shards.map((info) => [info.id, electedShard(info)]));
  }

  map(): ClusterMap | undefined {
    const policy = {
      ...this.#map.policy,
      rebuilt: this.rebuilt,
      keepsExpiredLinks: this.keepsExpiredLinks,
      aliasRecordRebuilds: this.aliasRecordRebuilds,
    };
    return this.formed
      ? { ...this.#map, policy, level: this.level, clusterId: this.clusterId ?? this.#map.clusterId }
      : undefined;
  }

  async write(shard: ShardId, commands: readonly Command[], options: CallOptions): Promise<readonly CommandResult[]> {
    this.calls.push({ type: 'write', shard, count: commands.length, options });
    const { info, state, rows, log } = await this.#enter(shard);
    const scope = { shard, slot: 1 };
    const random = { bytes: (length: number) => this.#bytes(length) };
    state.level = this.level;
    const kept = { historyMs: 30 * 24 * 3_600_000, unambiguousCodes: this.unambiguousCodes };
    const prepared = prepareCommands(commands, { reader: rows, scope, state, shardRange: info, random, ...kept });
    if (prepared.kind !== 'prepared') throw new ServiceError('invalid', JSON.stringify(prepared));
    const tier = { reader: rows, scope, generations: state.generations };
    const level = this.recordsRuns ? state.level : eventRunLevel - 1;
    const settings = { eventsKeepMs: this.eventsKeepMs, random, state: { ...state, level } };
    const annotated = annotateCommands(prepared.commands, { tier, seenIndex: state.appliedIndex, ...settings });
    const all = annotated.filter(({ type }) => this.notesOwners || type !== 'noteOwners');
    const data = encodeEntry({ timeMs: this.nowMs, idempotencyWindowMs: 600_000, commands: all });
    const tx = new StateTx(rows, scope);
    const results = applyEntry(state, { index: state.appliedIndex + 1, term: 1, data }, tx);
    rows.commit(tx);
    log.add(state, all, { reader: rows, scope, generations: state.generations });
    return results.slice(0, commands.length);
  }

  /** Applies a command as a shard of that feature level did, which leaves the rows of that level. */
  async writeAtLevel(
    level: number,
    command: Command,
    shard = shardOfCommand(currentMap(this), command),
  ): Promise<void> {
    const current = this.level;
    this.level = level;
    await this.write(shard, [command], { deadlineMs: Infinity });
    this.level = current;
  }

  async read(shard: ShardId, operations: readonly ReadOp[], options: ReadOptions): Promise<readonly ReadResult[]> {
    this.calls.push({ type: 'read', shard, count: operations.length, options });
    if (this.downNodes.has(options.node ?? '')) throw new ServiceError('unavailable', 'the node is down');
    if (options.consistency === 'stale') options.onAge?.(this.staleAgeMs);
    if (options.isHot !== true) await Promise.all(operations.map(async (one) => this.chunks.get(rowOf(one))));
    const { state, rows, log } = await this.#enter(shard);
    const timeMs = Math.max(state.timeMs, this.nowMs + this.readerAheadMs);
    rows.put(shardStateKey({ shard, slot: 1 }), encodeShardState(state));
    const entries = log.entries.bind(log);
    const context = { reader: rows, shard, slot: 1, state: { ...state, timeMs }, cold: undefined, log, entries };
    return operations.map((one): ReadResult => {
      const isLeftOut = options.isHot === true && this.chunks.has(rowOf(one));
      return isLeftOut ? { kind: 'cold' } : executeRead(one, context);
    });
  }

  localChanges(shard: ShardId, after: number, withOwners: boolean): Changes | undefined {
    return this.hasReplicas ? this.logOf(shard).after(after, withOwners) : undefined;
  }

  /** Skips revisions in every shard, as a restore does. */
  skipRevisions(count: number): void {
    for (const { state } of this.#shards.values()) state.revision += count;
  }

  /** Returns a function that restores the current rows and time, but not the log. */
  checkpoint(): () => void {
    const { nowMs } = this;
    const saved = [...this.#shards.values()].map((shard) => ({
      shard,
      state: structuredClone(shard.state),
      rows: [...shard.rows.rows()],
    }));
    return () => {
      this.nowMs = nowMs;
      for (const { shard, state, rows } of saved) {
        Object.assign(shard.state, structuredClone(state));
        shard.rows.deleteRange({ gte: emptyBytes, lt: Uint8Array.of(0xff, 0xff) });
        for (const { key, value } of rows) shard.rows.put(key, value);
      }
    };
  }

  logOf(shard: ShardId): FakeLog {
    return defined(this.#shards.get(shard), `shard ${shard}`).log;
  }

  rowsOf(shard: ShardId): ReturnType<MemoryState['rows']> {
    return defined(this.#shards.get(shard), `shard ${shard}`).rows.rows();
  }

  /** The total size of all rows. */
  get storedBytes(): number {
    const rows = [...this.#shards.values()].flatMap((shard) => shard.rows.rows());
    return rows.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  }

  async resolve(
    shard: ShardId,
    codes: readonly string[],
    options: ReadOptions,
  ): Promise<readonly (LinkResolution | DeferredResolution)[]> {
    const operations = codes.map((code) => visitReadOf(this.map(), code));
    return (await this.read(shard, operations, options)).map(resolutionOf);
  }

  async admin(request: AdminRequest, _options: CallOptions): Promise<AdminResponse> {
    this.adminRequests.push(request);
    await this.gate;
    if (this.adminResponse !== undefined) return this.adminResponse;
    if (request.type === 'ring')
      return this.formed ? { type: 'ring', report: fakeRing } : { type: 'unavailable', message: 'no leader' };
    if (request.type === 'takeOperatorEpoch') return { type: 'operatorEpoch', operatorEpoch: 8 };
    if (request.type === 'previewClock') {
      const times = { clockMs: this.nowMs, clusterTimeMs: this.nowMs, heldAtMs: undefined };
      return { type: 'clock', preview: { ...times, confirm: { changes: false }, correct: { changes: false } } };
    }
    if (request.type === 'readMap') return { type: 'map', map: defined(this.map(), 'map') };
    if (request.type === 'changeDomains' || request.type === 'changeBans') {
      const { state, result } = applyMetaCommand({ ...emptyMetaState, map: this.map() }, request.command);
      if (!result.ok) return { type: 'refused', message: result.message };
      this.#map = defined(state.map, 'map');
    }
    if (request.type !== 'status') return { type: 'accepted' };
    const status = {
      nodeId: 'aaaaaaaaaaaaaaaa',
      name: 'node-1',
      waitingFor: this.formed ? undefined : 'the other nodes',
      map: this.map(),
      replicas: [...this.#shards.values()].map(({ info, state }) => fakeReplica(info.id, state)),
      lowDiskShards: [],
      problems: this.problems,
      leaders: this.#map.shards.map(({ id }) => ({ shard: id, nodeId: 'aaaaaaaaaaaaaaaa' })),
    };
    return { type: 'status', status };
  }

  async #enter(shard: ShardId): Promise<FakeShard> {
    await this.gate;
    const failure = this.failures.get(shard);
    if (failure !== undefined) throw failure;
    return defined(this.#shards.get(shard), `shard ${shard}`);
  }

  #bytes(length: number): Uint8Array {
    return createHash('shake256', { outputLength: length })
      .update(`${this.#draws++}`)
      .digest();
  }
}

/** Creates service dependencies for a fake cluster. Random values derive from a counter, so runs are deterministic. */
export function fakeDependencies(shards: FakeShards): ServiceDependencies {
  let draws = 0;
  return {
    shards,
    clock: { nowMs: () => shards.nowMs, monotonicMs: () => shards.nowMs - startMs },
    random: {
      bytes: (length) => createHash('shake256', { outputLength: length }).update(`minted ${draws++}`).digest(),
      int: (bound) => draws++ % bound,
    },
    sha256,
    scrypt: async (password, salt) => createHash('sha256').update(salt).update(password).digest(),
  };
}

function rowOf(operation: ReadOp): string {
  return operation.type === 'link' || operation.type === 'linkVisit' || operation.type === 'linkRedirect'
    ? operation.code
    : operation.type === 'kvGet'
      ? new TextDecoder().decode(operation.key)
      : '';
}

export const fakeRing: RingReport = {
  leaderNodeId: 'aaaaaaaaaaaaaaaa',
  epoch: 3,
  operatorEpoch: 7,
  brake: undefined,
  nodes: [
    {
      id: 'aaaaaaaaaaaaaaaa',
      state: 'ALIVE',
      silentMs: 12,
      heldUntilMs: 1_700_000_000_000,
      chunksHeld: 4,
      chunkBytes: 1 << 20,
      diskFreeBytes: undefined,
      chunkProblem: 'the disk is full',
      storeProblem: 'the store is unavailable',
    },
  ],
  chunks: { total: 5, underReplicated: 1, moving: 2 },
  level: {
    current: 1,
    possible: 2,
    possibleForMs: 4000.5,
    newest: 3,
    behind: [
      { nodeId: 'aaaaaaaaaaaaaaaa', level: 2 },
      { nodeId: 'bbbbbbbbbbbbbbbb', level: undefined },
    ],
  },
  lastChange: { movedShare: 0.31, bound: 0.38 },
  events: [
    {
      id: 1,
      timeMs: 1_700_000_000_000,
      ringEpoch: 3,
      kind: 'nodeOut',
      nodeId: 'bbbbbbbbbbbbbbbb',
      reason: 'no heartbeat for 600000 ms',
    },
  ],
};

function fakeMap(starts: readonly string[]): ClusterMap {
  const encoder = new TextEncoder();
  const bounds = [emptyBytes, ...starts.map((start) => encoder.encode(start)), undefined];
  const addresses = { peer: '10.0.0.1:8083', redirect: '10.0.0.1:8080', api: '10.0.0.1:8081', grpc: '10.0.0.1:8082' };
  const replicas = [{ id: 1, nodeId: 'aaaaaaaaaaaaaaaa', role: 'voter' }] as const;
  return {
    version: 2,
    clusterId: '6f4e1d1c-0000-4000-8000-000000000001',
    ringEpoch: 1,
    epoch: 7,
    policy: { shardReplicas: 1, reuseDeadCodes: false },
    nodes: [
      { id: 'aaaaaaaaaaaaaaaa', name: 'node-1', zone: 'a', weight: 100, addresses, state: 'active', isOut: false },
    ],
    meta: replicas,
    shards: bounds
      .slice(0, -1)
      .map((start, i) => ({ id: i + 1, start: start ?? emptyBytes, end: bounds[i + 1], founders: replicas, replicas })),
  };
}

function fakeReplica(shard: ShardId, state: ShardState) {
  return {
    shard,
    replicaId: 1,
    role: 'leader',
    term: 1,
    leaderReplicaId: 1,
    commitIndex: state.appliedIndex,
    appliedIndex: state.appliedIndex,
    firstIndex: 1,
    lastIndex: state.appliedIndex,
    voters: [1],
    learners: [],
    revision: state.revision,
    shardTimeMs: state.timeMs,
    stateHash: state.stateHash,
    healthy: true,
  } as const;
}
