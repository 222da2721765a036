// SPDX-License-Identifier: Apache-2.0
import { concatBytes, fromUtf8 } from '@shortlink/common/bytes.ts';
import { FakeDisk, FakePlatter } from '../../../../sim/disk/disk.ts';
import { seededRandom } from '../../../core/raft/testing/prng.ts';
import { encodeCommand } from '../../../core/statemachine/command-codec.ts';
import { decodeReadResult, encodeReadOp } from '../../../core/statemachine/reads/read-codec.ts';
import { noChunkCopies } from '../../../ports/chunk-peers.ts';
import { noColdTier } from '../../../ports/cold-tier.ts';
import type { KvEngine } from '../../../ports/kv-engine.ts';
import type { Random } from '../../../ports/random.ts';
import type { EngineConfig } from '../../contract/engine-config.ts';
import { silentObserver } from '../../contract/engine-observer.ts';
import { LeaseBoard } from '../../contract/lease-board.ts';
import { LinkVersions } from '../../contract/link-versions.ts';
import { ShardSignal } from '../../contract/shard-signal.ts';
import { Engine } from '../../engine.ts';
import type { Replica } from '../../host/replica.ts';
import type { Turn } from '../../host/turn.ts';
import { DirectNetwork } from '../../testing/direct-peers.ts';
import { testConfig } from '../../testing/test-cluster.ts';
import { decodeList, encodeList } from '../../wire/shard-payload.ts';

export interface CrashClusterOptions {
  readonly nodes?: number | undefined;
  readonly config?: Partial<EngineConfig> | undefined;
  /** Replaces the store of node `i` with a faulty store. */
  readonly wrapStore?: ((disk: FakeDisk, i: number) => KvEngine) | undefined;
  readonly turn?: ((i: number) => Turn | undefined) | undefined;
}

/** The outcome of a request. `status` is undefined until the response arrives. */
export interface Pending {
  status: string | undefined;
  text: string;
}

const shard = 1;
const tickMs = 100;

/** A cluster of engines on fake disks. A test can simulate a power failure after any written record. */
export class CrashCluster {
  readonly network = new DirectNetwork();
  readonly engines: Engine[] = [];
  readonly disks: FakeDisk[] = [];
  readonly platters: FakePlatter[] = [];
  readonly fatal: unknown[] = [];
  nowMs = 1_700_000_000_000;
  #soon: { readonly node: number; readonly run: () => void }[] = [];
  #writes = 0;
  #starts = 0;
  readonly #options: CrashClusterOptions;
  readonly #down = new Set<number>();

  constructor(options: CrashClusterOptions = {}) {
    this.#options = options;
    for (let i = 0; i < (options.nodes ?? 1); i++) this.start(i);
  }

  /** Starts node `i` with the data that is on its simulated disk. */
  start(i: number): Engine {
    const initial = Array.from({ length: this.#options.nodes ?? 1 }, (_, at) => ({
      name: `n${at}`,
      address: `n${at}:1`,
    }));
    const address = `n${i}:1`;
    let engine: Engine | undefined = undefined;
    const disk = new FakeDisk((this.platters[i] ??= new FakePlatter()));
    this.disks[i] = disk;
    engine = new Engine(
      {
        ...testConfig,
        ...this.#options.config,
        name: `n${i}`,
        addresses: { peer: address, redirect: address, api: address, grpc: address },
        initialNodes: initial,
      },
      {
        kv: this.#options.wrapStore?.(disk, i) ?? disk,
        peers: this.network.peersOf(() => engine?.nodeId ?? ''),
        coldTier: noColdTier,
        chunkCopies: noChunkCopies,
        clock: { nowMs: () => this.nowMs, monotonicMs: () => this.nowMs },
        random: randomOf(++this.#starts),
        observer: silentObserver,
        diskFreeBytes: () => undefined,
        linkVersions: new LinkVersions(),
        pulse: new ShardSignal(),
        leaseBoard: new LeaseBoard(),
        soon: (run) => void this.#soon.push({ node: i, run }),
        timers: { after: (_delayMs, run) => (this.#soon.push({ node: i, run }), () => {}) },
        onFatal: (error) => this.fatal.push(error),
        turn: this.#options.turn?.(i),
      },
    );
    this.network.attach(engine.nodeId, address, engine);
    this.engines[i] = engine;
    this.#down.delete(i);
    return engine;
  }

  /** Cuts the power of node `i`. Of the records that were not fsynced, the first `keep` survive. */
  crash(i: number, keep: number): void {
    this.network.detach(this.engine(i).nodeId);
    this.#down.add(i);
    this.#soon = this.#soon.filter(({ node }) => node !== i);
    this.disks[i]?.crash({ int: (bound) => Math.min(keep, bound - 1), bytes: (length) => new Uint8Array(length) });
  }

  engine(i: number): Engine {
    const engine = this.engines[i];
    if (engine === undefined) throw new Error(`no engine ${i}`);
    return engine;
  }

  replica(i: number): Replica {
    const replica = this.engine(i).host.replicasByShard.get(shard);
    if (replica === undefined) throw new Error(`no replica on ${i}`);
    return replica;
  }

  leader(): number {
    return this.engines.findIndex((_, i) => !this.#down.has(i) && this.replica(i).isLeader);
  }

  async form(): Promise<this> {
    await this.until('formation', () => this.engines.every((engine) => engine.health().ready));
    return this;
  }

  /** Sends a request to create a link. */
  create(i: number, code: string): Pending {
    const n = ++this.#writes;
    const command = {
      type: 'createLink',
      dedup: {
        key: Uint8Array.from({ length: 16 }, (_, at) => (at < 2 ? n >>> (8 * at) : at)),
        fingerprint: new Uint8Array(8),
      },
      code,
      generated: false,
      codeLength: 8,
      url: `https://example.org/${code}`,
      creatorId: 'me',
      expiresAtMs: undefined,
      reuseDeadCodes: false,
    } as const;
    return this.#submit(i, 'write', encodeList([command], encodeCommand));
  }

  async created(i: number, code: string): Promise<void> {
    const pending = this.create(i, code);
    await this.until(`the write of ${code}`, () => pending.status !== undefined);
    if (pending.status !== 'ok') throw new Error(`write of ${code}: ${pending.status}, ${pending.text}`);
  }

  /** Returns whether the link exists in the applied state of node `i`'s replica, regardless of leadership. */
  holds(i: number, code: string): boolean {
    const payload = encodeList([{ type: 'link', code } as const], encodeReadOp);
    const outcome = this.replica(i).machine.read(payload, 0);
    if (outcome.kind !== 'answer') throw new Error('the link is stored in a chunk');
    return decodeList(outcome.payload, decodeReadResult)[0]?.kind === 'link';
  }

  async reads(i: number, code: string): Promise<boolean> {
    let found: boolean | undefined;
    const payload = concatBytes(Uint8Array.of(0), encodeList([{ type: 'link', code } as const], encodeReadOp));
    this.engine(i).submit({ kind: 'read', shard, payload, timeoutMs: 20_000 }, (status, response) => {
      found = status === 'ok' && decodeList(response, decodeReadResult)[0]?.kind === 'link';
    });
    await this.until(`the read of ${code}`, () => found !== undefined);
    return found === true;
  }

  async run(ticks: number): Promise<void> {
    for (let tick = 0; tick < ticks; tick++) {
      this.nowMs += tickMs;
      this.engines.forEach((engine, i) => this.#down.has(i) || engine.tick());
      for (let round = 0; round < 20; round++) await this.settle();
    }
  }

  async until(what: string, done: () => boolean, ticks = 400): Promise<void> {
    for (let tick = 0; tick < ticks; tick++) {
      if (done()) return;
      await this.run(1);
    }
    throw new Error(`did not happen in ${ticks} ticks: ${what}`);
  }

  /** Runs one round of pending callbacks and message deliveries. */
  async settle(): Promise<void> {
    const soon = this.#soon;
    this.#soon = [];
    for (const { run } of soon) run();
    for (let i = 0; i < 10; i++) await Promise.resolve();
    this.network.deliver();
    for (let i = 0; i < 10; i++) await Promise.resolve();
  }

  #submit(i: number, kind: 'write' | 'read', payload: Uint8Array): Pending {
    const pending: Pending = { status: undefined, text: '' };
    this.engine(i).submit({ kind, shard, payload, timeoutMs: 20_000 }, (status, response) => {
      pending.status = status;
      if (status !== 'ok') pending.text = fromUtf8(response);
    });
    return pending;
  }
}

function randomOf(seed: number): Random {
  const next = seededRandom(seed);
  return { int: next, bytes: (length) => Uint8Array.from({ length }, () => next(256)) };
}

/** Returns a store that delegates to `disk`, except for the methods in `replaced`. */
export function storeOver(disk: FakeDisk, replaced: Partial<KvEngine>): KvEngine {
  return {
    get: (column, key) => disk.get(column, key),
    getMany: (column, keys) => disk.getMany(column, keys),
    scan: (column, range, options) => disk.scan(column, range, options),
    cursor: (column, range) => disk.cursor(column, range),
    batch: () => disk.batch(),
    write: (batch, options) => disk.write(batch, options),
    deleteRange: (column, range) => disk.deleteRange(column, range),
    close: async () => disk.close(),
    ...replaced,
  };
}
