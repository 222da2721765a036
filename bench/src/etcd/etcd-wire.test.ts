// SPDX-License-Identifier: Apache-2.0
import { fromHex, toHex } from '@shortlink/common/bytes.ts';
import { describe, expect, test } from 'vitest';
import { decodePutRevision, decodeStatus, encodePut } from './etcd-wire.ts';

describe('etcd wire format', () => {
  test("encodes a put's key and value as fields 1 and 2", () => {
    expect(toHex(encodePut('ab', 'xyz'))).toBe('0a026162120378797a');
  });

  test('decodes the revision of a put response, and skips the preceding header fields', () => {
    // header { cluster_id: 5, member_id: 2^64 - 1, revision: 300, raft_term: 2 }
    expect(decodePutRevision(fromHex('0a12080510ffffffffffffffffff0118ac022002'))).toBe(300n);
  });

  test('decodes the member ID and the leader ID of a status response; an unknown leader has ID 0', () => {
    expect(decodeStatus(fromHex('0a04080510071206332e342e32331880102009'))).toEqual({
      memberId: 7n,
      leaderId: 9n,
    });
    expect(decodeStatus(fromHex('0a0408051007')).leaderId).toBe(0n);
  });

  test('rejects truncated messages', () => {
    expect(() => decodePutRevision(fromHex('0a1208'))).toThrow('ends within the message');
    expect(() => decodePutRevision(fromHex('0a021880'))).toThrow('ends within the message');
  });
});
