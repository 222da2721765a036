// SPDX-License-Identifier: Apache-2.0
// Gives a thread access to the shards by connecting it to the engine, RocksDB and the cold tier.
import { setImmediate as pause } from 'node:timers/promises';
import type { MessagePort } from 'node:worker_threads';
import { attachReader } from '../../adapters/rocksdb/rocks-kv-engine.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { SystemRandom } from '../../adapters/system/system-random.ts';
import { systemTimers } from '../../adapters/system/system-timers.ts';
import { RemoteColdTier } from '../../engine/client/remote-cold-tier.ts';
import { RemoteEngine } from '../../engine/client/remote-engine.ts';
import { ShardsClient } from '../../engine/client/shards-client.ts';
import { LeaseBoard } from '../../engine/contract/lease-board.ts';
import { LinkVersions } from '../../engine/contract/link-versions.ts';
import { ShardSignal } from '../../engine/contract/shard-signal.ts';
import { LocalFirstColdTier } from '../../engine/links/cache/local-first-cold-tier.ts';
import { noColdTier } from '../../ports/cold-tier.ts';
import type { ColdTier } from '../../ports/cold-tier.ts';
import type { KvReader } from '../../ports/kv-engine.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import type { EngineShares } from './messages.ts';
import { openLocalChunks } from './open-local-chunks.ts';
import type { LocalChunks } from './open-local-chunks.ts';
import { atIterationEnd, callTime, portChannel, soon } from './port-channel.ts';

export interface ShardPorts {
  readonly engine: MessagePort;
  /** Undefined without an object store. */
  readonly coldTier: MessagePort | undefined;
}

/** Lets a thread that lists links read them from this node's copies of chunks itself. */
interface LocalCopies {
  readonly dataDir: string;
  readonly metrics: MetricsSink;
}

const pollIntervalMs = 1000;

export function connectShards(
  shares: EngineShares,
  ports: ShardPorts,
  copies?: LocalCopies,
): { readonly engine: RemoteEngine; readonly shards: ShardsClient } {
  const engine = new RemoteEngine(portChannel(ports.engine), atIterationEnd);
  const reader = attachReader(shares.handle);
  const shards = new ShardsClient({
    engine,
    clock: systemClock,
    timers: systemTimers,
    random: new SystemRandom(),
    reader,
    linkVersions: new LinkVersions(shares.linkVersions),
    leaseBoard: new LeaseBoard(shares.leases),
    pulse: new ShardSignal(shares.pulse),
    coldTier: ports.coldTier === undefined ? noColdTier : connectColdTier(ports.coldTier, reader, copies),
  });
  return { engine, shards };
}

function connectColdTier(port: MessagePort, reader: KvReader, copies: LocalCopies | undefined): ColdTier {
  const cold = new RemoteColdTier(portChannel(port), soon, callTime);
  if (copies === undefined) return cold;
  let local: LocalChunks | undefined;
  const chunks = (): LocalChunks['chunks'] => {
    if (local === undefined) {
      // The files are closed when the thread ends.
      local = openLocalChunks(copies.dataDir, reader, cold, copies.metrics);
      setInterval(local.poll, pollIntervalMs).unref();
    }
    return local.chunks;
  };
  return new LocalFirstColdTier({ cold, chunks, clock: systemClock, pause });
}
