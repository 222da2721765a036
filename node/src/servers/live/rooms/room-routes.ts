// SPDX-License-Identifier: Apache-2.0
// The routes for rooms on the live port. Room names are in the query, because they may contain any character.
import type { ServerResponse } from 'node:http';
import type { Timers } from '../../../ports/clock.ts';
import { checkName, messageTooLarge, roomLimits } from '../../../services/data/rooms/room-limits.ts';
import { wholeOrPieces } from '../../../services/data/streams/large/split-parts.ts';
import { roomPermission } from '../../auth/room-permissions.ts';
import type { RequestBody } from '../../shared/request-body.ts';
import type { LiveRequest, LiveRoute } from '../live-route.ts';
import { checkStillAllowed, piecesOf } from '../streams/body.ts';
import { readRoom } from './room-query.ts';
import { RoomSubscribers } from './room-subscribers.ts';
import type { RoomSubscribersOptions } from './room-subscribers.ts';

export interface RoomRoutesOptions extends RoomSubscribersOptions {
  readonly timers: Timers;
  readonly timeoutMs: number;
}

export function roomRoutes(options: RoomRoutesOptions): readonly LiveRoute[] {
  const { rooms, timers, timeoutMs } = options;
  const subscribers = new RoomSubscribers(options);
  const publish = async ({ body, response, query, demand, isAllowed }: LiveRequest): Promise<void> => {
    const room = readRoom(query);
    checkName(room, 'room');
    demand(roomPermission('write', room));
    const data = await readMessage(body, timers);
    checkStillAllowed(isAllowed);
    const [count] = await rooms.publish([{ room, data }]);
    sendJson(response, { subscribers: count });
  };
  const listMembers = async ({ response, query, demand }: LiveRequest): Promise<void> => {
    const room = readRoom(query);
    demand(roomPermission('read', room));
    sendJson(response, await rooms.members(room, timeoutMs));
  };
  return [
    { ...routeOf('GET', 'events', async (request) => subscribers.serve(request)), drain: () => subscribers.drain() },
    routeOf('POST', 'messages', publish),
    routeOf('GET', 'members', listMembers),
  ];
}

function routeOf(method: string, name: string, handle: LiveRoute['handle']): LiveRoute {
  const own = `/api/v1/rooms/${name}`;
  return { name: own, owns: (path) => path === own, methods: [method], handle, drain: () => undefined };
}

async function readMessage(body: RequestBody, timers: Timers): Promise<Uint8Array> {
  const { messageMaxBytes } = roomLimits;
  if (body.declaredBytes > messageMaxBytes) throw messageTooLarge();
  const data = await wholeOrPieces(body.counted(piecesOf(body.message, timers), messageMaxBytes), messageMaxBytes);
  if (data instanceof Uint8Array) return data;
  throw messageTooLarge();
}

function sendJson(response: ServerResponse, body: object): void {
  const text = JSON.stringify(body);
  const length = Buffer.byteLength(text);
  response.writeHead(200, {
    'content-type': 'application/json',
    'content-length': length,
  });
  response.end(text);
}
