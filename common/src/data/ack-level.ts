// SPDX-License-Identifier: Apache-2.0
// Acknowledgement levels: how many replicas must have a write before the client receives its response.
import { ServiceError } from '../errors.ts';

/**
 * A numeric level is the number of replicas that must apply the write. The write is always committed on a quorum first.
 */
export type AckLevel = 'quorum' | 'all' | 'none' | number;

/** The name of the HTTP header and of the gRPC metadata key. A successful response echoes the level. */
export const ackHeader = 'x-shortlink-ack';

export function parseAckLevel(text: string): AckLevel | undefined {
  const name = text.trim().toLowerCase();
  if (name === 'quorum' || name === 'all' || name === 'none') return name;
  return /^[1-9]\d{0,2}$/.test(name) ? Number(name) : undefined;
}

/** Parses the header of a write. Only appends may use `none`. @throws ServiceError invalid */
export function ackLevelOf(text: string | undefined, isAppend = false): AckLevel | undefined {
  if (text === undefined) return undefined;
  const level = parseAckLevel(text);
  if (level === undefined) throw invalidAck('must be quorum, all, none or a number of replicas');
  if (level === 'none' && !isAppend) throw invalidAck('can be none only for an unconditional append to a stream');
  return level;
}

export function invalidAck(problem: string): ServiceError {
  return new ServiceError('invalid', `the acknowledgement level ${problem}`, { field: 'X-Shortlink-Ack' });
}
