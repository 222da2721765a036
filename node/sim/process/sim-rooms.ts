// SPDX-License-Identifier: Apache-2.0
import type { FromRelay, ToRelay } from '../../src/engine/channel/relay.ts';
import { SessionChannel } from '../../src/engine/channel/session-channel.ts';
import type { Rooms } from '../../src/ports/rooms.ts';
import { RoomHub } from '../../src/services/data/rooms/room-hub.ts';
import type { World } from '../world/world.ts';
import type { SimProcess } from './sim-process.ts';
import { connectThreads, soonOf } from './threads.ts';

/** Runs the production room hub and its node channel on a thread of the process. */
export function startRooms(world: World, process: SimProcess): Rooms {
  const { engine, clock } = process;
  const thread = process.newThread();
  const random = process.random.split('rooms');
  const soon = soonOf(world, thread, random.split('soon'));
  const [near, far] = connectThreads<ToRelay, FromRelay>(world, { near: thread, far: process });
  const hub = new RoomHub({
    channel: new SessionChannel({ self: engine.nodeId, relay: near, clock, timers: thread.timers, random, soon }),
    soon,
    observer: { countMessages() {}, countInterruptions() {}, setSubscriptions() {} },
  });
  engine.relay.attach('rooms', far);
  engine.onMap((map) => {
    hub.setNodes(map.nodes.map(({ id }) => id));
  });
  return hub;
}
