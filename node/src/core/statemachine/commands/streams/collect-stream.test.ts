// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { generationKey, namespaces } from '../../rows/keys.ts';
import { remindersPrefix } from '../../rows/stream-index.ts';
import { streamHeadKey } from '../../rows/stream-keys.ts';
import { emptyConfState, initialShardState } from '../../state/shard-state.ts';
import { retireOldest } from '../../testing/lifecycle.ts';
import { appendStream } from '../../testing/stream-commands.ts';
import { TestShard } from '../../testing/test-shard.ts';

it('collectStream deletes an expired stream even if the stream is stored only in chunks', () => {
  const shard = new TestShard(1, initialShardState({ ...emptyConfState, voters: [1, 2, 3] }));
  const list = (prefix: string, timeMs?: number) =>
    shard.read({ type: 'streams', prefix, after: '', limit: 9 }, timeMs);
  const collect = { type: 'collectStream', name: 'a', dueMs: 5000 } as const;
  const create = { contentType: 'a/b', ttlSeconds: undefined, expiresAtMs: 5000, startsClosed: false };
  shard.apply(appendStream('a', ['x'], { create }));
  shard.apply(collect);
  shard.seal();
  retireOldest(shard);
  expect(list('')).toMatchObject({ names: ['a'] });
  expect(list('', 5000)).toMatchObject({ names: [] });
  expect(list(remindersPrefix)).toMatchObject({ names: ['$ends.000000000005000a'] });
  shard.timeMs = 5000;
  expect(shard.apply(collect)).toEqual({ kind: 'lookAgain' });
  shard.apply(shard.coldChecked(collect));
  for (const prefix of ['', remindersPrefix]) expect(list(prefix, 0)).toMatchObject({ names: [] });
});

it('collectStream removes the expiry reminder of a stream without a head row, so the reminder does not stay due', () => {
  const shard = new TestShard();
  const create = { contentType: 'a/b', ttlSeconds: undefined, expiresAtMs: 5000, startsClosed: false };
  shard.apply(appendStream('a', ['x'], { create }));
  shard.memory.delete(generationKey(namespaces.stream, shard.scope, 1, streamHeadKey('a')));
  shard.timeMs = 5000;
  shard.apply({ type: 'collectStream', name: 'a', dueMs: 5000 });
  expect(shard.read({ type: 'streams', prefix: remindersPrefix, after: '', limit: 9 })).toMatchObject({ names: [] });
});
