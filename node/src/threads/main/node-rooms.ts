// SPDX-License-Identifier: Apache-2.0
// Creates the room hub on the main thread, and connects other threads with it.
import { MessageChannel } from 'node:worker_threads';
import type { MessagePort } from 'node:worker_threads';
import type { NodeId } from '@shortlink/common/ids.ts';
import type { Rooms } from '../../ports/rooms.ts';
import { roomsObserver } from '../../servers/shared/rooms-observer.ts';
import { RoomHub } from '../../services/data/rooms/room-hub.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import type { EngineWorker } from '../engine/engine-worker.ts';
import { serveRooms } from '../gateway/rooms-bridge.ts';
import type { Services } from '../gateway/services.ts';
import { openNodeChannel } from '../shared/open-node-channel.ts';
import { portChannel, soon } from '../shared/port-channel.ts';

export interface NodeRooms {
  readonly rooms: Rooms;
  /** Returns a port for a `RemoteRooms` on another thread. */
  readonly connect: () => MessagePort;
}

interface RoomDependencies {
  readonly nodeId: NodeId;
  readonly engine: Pick<EngineWorker, 'connectChannel'>;
  readonly metrics: MetricsSink;
  readonly onError: (error: unknown) => void;
}

export function openRooms(
  { onMap }: Pick<Services, 'onMap'>,
  { nodeId, engine, metrics, onError }: RoomDependencies,
  unprocessedMaxBytes: number,
): NodeRooms {
  const observer = roomsObserver(metrics);
  const rooms = new RoomHub({
    channel: openNodeChannel(engine.connectChannel('rooms'), nodeId),
    soon,
    observer,
  });
  onMap(({ nodes }) => rooms.setNodes(nodes.map(({ id }) => id)));
  const connect = (): MessagePort => {
    const { port1, port2 } = new MessageChannel();
    serveRooms(portChannel(port1), { rooms, observer, unprocessedMaxBytes, onError });
    return port2;
  };
  return { rooms, connect };
}
