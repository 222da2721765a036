// SPDX-License-Identifier: Apache-2.0
import type { NodeChannel } from '../../../../ports/node-channel.ts';
import type { RoomsObserver } from '../../../../ports/rooms.ts';
import { RoomHub } from '../room-hub.ts';

export const noRoomsObserver: RoomsObserver = { countMessages() {}, countInterruptions() {}, setSubscriptions() {} };

/** Returns a room hub for a single-node cluster. */
export function localRooms(): RoomHub {
  const channel: NodeChannel = {
    self: 'n0',
    listen() {},
    isUp: () => false,
    send: () => false,
    request: async () => Promise.reject(new Error('there is no other node')),
  };
  const hub = new RoomHub({ channel, soon: queueMicrotask, observer: noRoomsObserver });
  hub.setNodes([channel.self]);
  return hub;
}
