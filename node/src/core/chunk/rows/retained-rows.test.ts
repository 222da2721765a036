// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import { decodeKvValue } from '../../statemachine/rows/kv-row.ts';
import { decodeBatch } from '../../statemachine/rows/stream-batch.ts';
import { streamBatchKey, streamHeadKey, streamProducerKey } from '../../statemachine/rows/stream-keys.ts';
import { encodeProducer } from '../../statemachine/rows/stream-producer.ts';
import { keepAll } from '../../statemachine/rows/stream-retention.ts';
import type { ChunkRow } from '../format/chunk-row.ts';
import { kvRow } from '../testing/state-rows.ts';
import { batchRow, headRow, streamRow } from '../testing/stream-rows.ts';
import { RetainedRows } from './retained-rows.ts';

const producer = (name: string, incarnation: number): ChunkRow =>
  streamRow(streamProducerKey(name, 'p'), encodeProducer({ incarnation, epoch: 0, results: [] }));

/** Returns what remains of each row after retention. An unchanged row is returned as the same object. */
function remainders(asOfMs: number, ...rows: readonly ChunkRow[]): (ChunkRow | undefined)[] {
  const retained = new RetainedRows(asOfMs);
  return rows.map((one) => retained.remainderOf(one));
}

describe('retention of stream rows in a merge', () => {
  it('drops all messages before the first retained message, even if a batch has to be trimmed', () => {
    const rows = [
      headRow('s', { first: 5 }),
      batchRow('s', 1, 'a', 'b'),
      batchRow('s', 3, 'c', 'd', 'e'),
      batchRow('s', 6, 'f'),
    ];
    const [kept, dropped, part, whole] = remainders(0, ...rows);
    expect([kept, dropped, whole]).toEqual([rows[0], undefined, rows[3]]);
    const pair = decodeKvValue(part?.value ?? utf8(''));
    const { timeMs, messages } = decodeBatch(pair.value ?? utf8(''));
    expect(messages.map((message) => message && fromUtf8(message.value))).toEqual([undefined, undefined, 'e']);
    expect({ timeMs, revision: pair.revision, key: part?.key }).toEqual({
      timeMs: 900,
      revision: 4,
      key: rows[2]?.key,
    });
    expect(
      remainders(0, headRow('s', { first: 5 }), part ?? batchRow('s', 1))[1],
      'a second merge changes nothing',
    ).toBe(part);
  });

  it('keeps all rows of a stream whose head row is not among the merged rows', () => {
    const rows = [batchRow('s', 1, 'a'), headRow('other', { first: 50 }), batchRow('s2', 1, 'a'), producer('s2', 1)];
    expect(remainders(9_000_000, ...rows)).toEqual(rows);
  });

  it('drops all rows of a deleted stream except its head', () => {
    const rows = [headRow('s', { isDeleted: true }), batchRow('s', 99, 'a'), producer('s', 2)];
    expect(remainders(0, ...rows)).toEqual([rows[0], undefined, undefined]);
  });

  it('drops the producer rows of an earlier incarnation of the stream', () => {
    const rows = [headRow('s', {}), producer('s', 1), producer('s', 2)];
    expect(remainders(0, ...rows)).toEqual([rows[0], undefined, rows[2]]);
  });

  it('evaluates age limits and TTLs at the time that is passed to the merge', () => {
    const retention = { ...keepAll, seconds: 10 };
    const marks = [{ number: 3, timeMs: 1000, bytes: 9 }];
    const rows = [headRow('s', { retention, marks }), batchRow('s', 1, 'a', 'b'), batchRow('s', 3, 'c')];
    expect(remainders(10_999, ...rows)).toEqual(rows);
    expect(remainders(11_000, ...rows)).toEqual([rows[0], undefined, rows[2]]);
    const ends = { contentType: '', ttlSeconds: 10, expiresAtMs: undefined, startsClosed: false };
    const ended = [headRow('s', { settings: ends }), batchRow('s', 3, 'c')];
    expect(remainders(10_999, ...ended)).toEqual(ended);
    expect(remainders(11_000, ...ended)).toEqual([ended[0], undefined]);
  });

  it('keeps rows of an unknown kind and rows of other namespaces', () => {
    const unknown = streamRow(Uint8Array.of(...streamHeadKey('s').slice(0, -1), 77, 1), utf8('x'));
    const rows = [headRow('s', { isDeleted: true }), unknown, kvRow(streamBatchKey('s', 1), utf8('v'), 3)];
    expect(remainders(0, ...rows)).toEqual(rows);
  });
});
