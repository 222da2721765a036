// SPDX-License-Identifier: Apache-2.0
// Gives a thread access to the shards by connecting it to the engine, RocksDB and the cold tier.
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
import { noColdTier } from '../../ports/cold-tier.ts';
import type { EngineShares } from './messages.ts';
import { atIterationEnd, callTime, portChannel, soon } from './port-channel.ts';

export interface ShardPorts {
  readonly engine: MessagePort;
  /** Undefined without an object store. */
  readonly coldTier: MessagePort | undefined;
}

export function connectShards(
  shares: EngineShares,
  ports: ShardPorts,
): { readonly engine: RemoteEngine; readonly shards: ShardsClient } {
  const engine = new RemoteEngine(portChannel(ports.engine), atIterationEnd);
  const shards = new ShardsClient({
    engine,
    clock: systemClock,
    timers: systemTimers,
    random: new SystemRandom(),
    reader: attachReader(shares.handle),
    linkVersions: new LinkVersions(shares.linkVersions),
    leaseBoard: new LeaseBoard(shares.leases),
    pulse: new ShardSignal(shares.pulse),
    coldTier:
      ports.coldTier === undefined ? noColdTier : new RemoteColdTier(portChannel(ports.coldTier), soon, callTime),
  });
  return { engine, shards };
}
