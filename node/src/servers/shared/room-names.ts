// SPDX-License-Identifier: Apache-2.0
// Converts between the Unicode room names of HTTP and gRPC and the byte strings of `Rooms`.
import { keyText } from '@shortlink/api/permissions.ts';
import type { SubscribeRequest } from '../../ports/rooms.ts';

export function encodeRoomName(name: string): string {
  return keyText(name);
}

/** Only a Redis client can choose a name that is not UTF-8. Its invalid bytes become U+FFFD. */
export function decodeRoomName(room: string): string {
  return Buffer.from(room, 'latin1').toString();
}

export function encodeRoomNames({ rooms, patterns, member }: SubscribeRequest): SubscribeRequest {
  return { rooms: rooms.map(encodeRoomName), patterns: patterns.map(encodeRoomName), member };
}
