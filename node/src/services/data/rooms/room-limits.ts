// SPDX-License-Identifier: Apache-2.0
// Validates requests to rooms against their limits (docs/rooms.md).
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Publication, SubscribeRequest } from '../../../ports/rooms.ts';

export const roomLimits = {
  nameMaxBytes: 512,
  memberMaxBytes: 128,
  messageMaxBytes: 1024 * 1024,
  /**
   * The maximum number of messages in one request, and also the maximum number of rooms plus patterns in one
   * subscription.
   */
  batchMax: 1000,
  /** Each room or pattern of a subscription counts once. */
  subscriptionsPerNodeMax: 500_000,
  /** The maximum number of distinct patterns on a node. Every message's room is matched against each pattern. */
  patternsPerNodeMax: 1000,
  listedMembersMax: 10_000,
} as const;

export function checkName(name: string, field: 'room' | 'pattern'): void {
  if (name.length > 0 && name.length <= roomLimits.nameMaxBytes) return;
  const message = `${field} must have 1 to ${roomLimits.nameMaxBytes} bytes, but has ${name.length}`;
  throw new ServiceError('invalid', message, { field });
}

export function messageTooLarge(): ServiceError {
  const message = `a room message may have at most ${roomLimits.messageMaxBytes} bytes; use a stream for larger messages`;
  return new ServiceError('tooLarge', message, { field: 'data' });
}

export function checkPublications(messages: readonly Publication[]): void {
  if (messages.length === 0 || messages.length > roomLimits.batchMax) {
    const message = `publish 1 to ${roomLimits.batchMax} messages at once, not ${messages.length}`;
    throw new ServiceError('invalid', message, { field: 'messages' });
  }
  for (const { room, data } of messages) {
    checkName(room, 'room');
    if (data.length > roomLimits.messageMaxBytes) throw messageTooLarge();
  }
}

/** Returns the request without duplicates. */
export function checkedSubscription({ rooms, patterns, member }: SubscribeRequest): SubscribeRequest {
  const count = rooms.length + patterns.length;
  if (count === 0 || count > roomLimits.batchMax) {
    const message = `a subscription needs 1 to ${roomLimits.batchMax} rooms or patterns, but has ${count}`;
    throw new ServiceError('invalid', message, { field: 'room' });
  }
  for (const room of rooms) checkName(room, 'room');
  for (const pattern of patterns) checkName(pattern, 'pattern');
  if (member !== undefined && (member === '' || !fitsUtf8(member, roomLimits.memberMaxBytes)))
    throw new ServiceError('invalid', `member must have 1 to ${roomLimits.memberMaxBytes} bytes`, { field: 'member' });
  if (member !== undefined && rooms.length === 0)
    throw new ServiceError('invalid', 'member requires a room, because patterns have no members', { field: 'member' });
  return { rooms: [...new Set(rooms)], patterns: [...new Set(patterns)], member };
}
