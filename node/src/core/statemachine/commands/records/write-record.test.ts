// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { minimumLevel } from '@shortlink/common/levels.ts';
import { beforeEach, expect, it } from 'vitest';
import { namespaces } from '../../rows/keys.ts';
import { recordSuffix } from '../../rows/record-row.ts';
import { createLink, dedup } from '../../testing/commands.ts';
import { retireOldest } from '../../testing/lifecycle.ts';
import { mergeChunks, newestChunks } from '../../testing/merges.ts';
import { TestShard } from '../../testing/test-shard.ts';

let shard: TestShard;

beforeEach(() => {
  shard = new TestShard();
  Object.assign(shard.state, { level: minimumLevel, confState: { ...shard.state.confState, voters: [1, 2, 3] } });
});

function moveToChunk(): void {
  shard.seal();
  expect(retireOldest(shard)).toMatchObject({ verdict: 'done' });
}

const key = recordSuffix('apiKey', 'k');
const write = (value: Uint8Array | undefined, expiresAtMs?: number, ifRevision?: number) =>
  shard.apply(shard.coldChecked({ type: 'writeRecord', dedup: dedup(), key, value, expiresAtMs, ifRevision }));

it.each(['deleted', 'expired'])(
  'if a record was %s, its earlier value in an older chunk does not reappear after a merge',
  async (how) => {
    write(utf8('valid'));
    moveToChunk();
    expect(write(utf8('other'), undefined, 0)).toEqual({ kind: 'revisionMismatch', actual: 1 });
    write(how === 'deleted' ? undefined : utf8('ending'), 2000, 1);
    moveToChunk();
    shard.timeMs = 3000;
    shard.apply(shard.coldChecked(createLink('a')));
    moveToChunk();
    for (const rowsLeft of [1, 0]) {
      expect(await mergeChunks(shard, newestChunks(shard, 2))).toMatchObject({ verdict: 'done' });
      expect(shard.read({ type: 'record', key })).toMatchObject({ records: [] });
      expect(shard.cold.suffixes(shard.runs(), namespaces.record)).toHaveLength(rowsLeft);
    }
  },
);

it('a delayed collectRecords command does not delete a record whose expiry was extended', () => {
  write(utf8('old'), 1);
  write(utf8('new'), 9000);
  shard.apply({ type: 'collectRecords', keys: [key] });
  expect(shard.read({ type: 'record', key })).toMatchObject({ records: [{ expiresAtMs: 9000 }] });
});
