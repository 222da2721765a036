// SPDX-License-Identifier: Apache-2.0
import { deserialize, serialize } from 'node:v8';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { FromRelay, ToRelay } from '../../src/engine/channel/relay.ts';
import { SessionChannel } from '../../src/engine/channel/session-channel.ts';
import type { FromEngine, ToEngine } from '../../src/engine/client/channel.ts';
import { serveEngine } from '../../src/engine/client/engine-server.ts';
import { RemoteEngine } from '../../src/engine/client/remote-engine.ts';
import type { AdminRequest, AdminResponse } from '../../src/ports/admin.ts';
import type { CacheCodec } from '../../src/ports/cache-peers.ts';
import { remainingMs } from '../../src/ports/deadline.ts';
import type { CallOptions } from '../../src/ports/shards.ts';
import { CacheDirectory } from '../../src/services/data/caches/cache-directory.ts';
import { CacheNode } from '../../src/services/data/caches/cache-node.ts';
import { channelCachePeers, serveCachePeers } from '../../src/services/data/caches/channel-peers.ts';
import type { World } from '../world/world.ts';
import type { SimProcess } from './sim-process.ts';
import { connectThreads, soonOf } from './threads.ts';

const tickMs = 1000;
const handOverMs = 3000;
const codec: CacheCodec = {
  encodeRequest: serialize,
  decodeRequest: deserialize,
  encodeResponse: serialize,
  decodeResponse: deserialize,
};

export interface CacheThread {
  readonly node: CacheNode;
  /** Resolves when the cache thread next runs. The thread does not run while its process is paused. */
  readonly arrival: () => Promise<void>;
}

/** Runs the production cache service in a simulated process, as threads/cache/cache-thread.ts does. */
export function startCacheThread(world: World, process: SimProcess): CacheThread {
  const thread = process.newThread();
  const random = process.random.split('cache thread');
  const tools = { clock: process.clock, timers: thread.timers, random, soon: soonOf(world, thread, random) };
  const ends = { near: thread, far: process };
  const [toEngine, atEngine] = connectThreads<ToEngine, FromEngine>(world, ends);
  const [relay, atRelay] = connectThreads<ToRelay, FromRelay>(world, ends);
  serveEngine(process.engine, atEngine, soonOf(world, process, random));
  process.engine.relay.attach('caches', atRelay);
  const engine = new RemoteEngine(toEngine, tools.soon);
  const admin = async (request: AdminRequest, options: CallOptions): Promise<AdminResponse> =>
    new Promise((resolve, reject) => {
      thread.timers.after(remainingMs(tools.clock, options), () =>
        reject(new ServiceError('timeout', 'the engine did not respond')),
      );
      engine.admin(request, resolve);
    });
  const { nodeId } = process;
  const channel = new SessionChannel({ ...tools, self: nodeId, relay });
  const directory = new CacheDirectory({ admin }, tools.clock);
  const peers = channelCachePeers(channel, codec);
  const onHandover = (_: string, outcome: string): void => world.note('cache handover', `${process.name} ${outcome}`);
  const node = new CacheNode({ ...tools, nodeId, directory, peers, capacityBytes: Infinity, onHandover });
  serveCachePeers(channel, codec, async (request) => node.handle(request));
  engine.onMap((map) => directory.learn(map));
  const tick = (): void => {
    thread.timers.after(tickMs, tick);
    node.tick();
  };
  thread.timers.after(tickMs, tick);
  process.handOverCaches = async () => node.handovers.leave(handOverMs);
  return { node, arrival: async () => new Promise((resolve) => void thread.timers.after(0, resolve)) };
}
