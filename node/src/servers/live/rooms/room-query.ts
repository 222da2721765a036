// SPDX-License-Identifier: Apache-2.0
// Parses the query strings of room requests.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { SubscribeRequest } from '../../../ports/rooms.ts';
import { checkParameterNames } from '../../shared/parameter-names.ts';
import { encodeRoomName, encodeRoomNames } from '../../shared/room-names.ts';

/** @throws ServiceError invalid or malformed */
export function readSubscription(query: string): SubscribeRequest {
  const parameters = parametersOf(query, ['room', 'pattern', 'member', 'lastEventId']);
  const [member, ...others] = parameters.getAll('member');
  if (others.length > 0) throw new ServiceError('invalid', 'member may be given only once', { field: 'member' });
  return encodeRoomNames({ rooms: parameters.getAll('room'), patterns: parameters.getAll('pattern'), member });
}

/** @throws ServiceError invalid or malformed */
export function readRoom(query: string): string {
  const [room, ...others] = parametersOf(query, ['room']).getAll('room');
  if (room !== undefined && others.length === 0) return encodeRoomName(room);
  throw new ServiceError('invalid', 'specify exactly one room, as in ?room=NAME', { field: 'room' });
}

function parametersOf(query: string, known: readonly string[]): URLSearchParams {
  try {
    decodeURIComponent(query);
  } catch {
    throw new ServiceError('malformed', 'the query is not percent-encoded UTF-8; write a percent sign as %25');
  }
  const parameters = new URLSearchParams(query);
  checkParameterNames(parameters, [...known, 'access_token']);
  return parameters;
}
