// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { isText } from '@shortlink/common/shape.ts';
import { expect, test, vi } from 'vitest';
import { linearizable } from '../shared/dependencies.ts';
import { currentMap } from '../shared/find-shard.ts';
import { FakeShards, fakeDependencies } from '../testing/fake-shards.ts';
import { allRecords } from './all-records.ts';
import { IndexedRecords } from './indexed-records.ts';
import { jsonRecords } from './json-records.ts';
import { newRecordStore } from './records.ts';

const options = { deadlineMs: Infinity };
const type = jsonRecords('scimUser', isText);

/** A record's value is its only key. `plain` writes a record without its index entry. */
function start() {
  const shards = new FakeShards(['8']);
  const dependencies = fakeDependencies(shards);
  const store = new IndexedRecords(dependencies, type, (value) => [value]);
  const entries = newRecordStore(dependencies, { ...type, kind: 'indexEntry', decode: () => '' });
  return {
    shards,
    store,
    plain: newRecordStore(dependencies, type),
    set: async (id: string, value: string) => store.update(id, () => value, options),
    find: async (key: string) => (await store.find([key], options)).map(({ id }) => id),
    countEntries: async () => (await allRecords(entries, options)).length,
  };
}

test('finds records by their current keys, and leaves no entry behind', async () => {
  const { store, set, find, countEntries } = start();
  await find('x');
  await Promise.all([set('a', 'x'), set('b', 'x'), set('c', 'x')]);
  await set('b', 'y');
  expect([await find('x'), await find('y')]).toEqual([['a', 'c'], ['b']]);
  for (const id of ['a', 'b', 'c']) await store.delete(id, options);
  expect([await find('x'), await countEntries()]).toEqual([[], 0]);
});

test('finds records without entries while and after they are indexed', async () => {
  const { store, plain, find, countEntries } = start();
  for (let i = 100; i < 250; i++) await plain.put(`id${i}`, `key${i}`, options);
  expect(await countEntries()).toBe(0);
  const scans = vi.spyOn(store, 'all');
  for (const i of [249, 248, 100]) expect(await find(`key${i}`)).toEqual([`id${i}`]);
  expect(scans).toHaveBeenCalledOnce();
});

test('indexes again after a late write of a node with an old map, and after a restore', async () => {
  const { shards, plain, find } = start();
  await find('x');
  await plain.put('late', 'x', options);
  shards.nowMs += 60_000;
  expect(await find('x')).toEqual(['late']);
  await plain.put('restored', 'y', options);
  const map = currentMap(shards);
  shards.map = () => ({ ...map, policy: { ...map.policy, rebuilt: { origin: 'earlier', count: 1 } } });
  expect(await find('y')).toEqual(['restored']);
});

test.each([1, 2, 3])('a record is found by exactly its stored key if write %d of a change fails', async (failing) => {
  const { shards, plain, set, find } = start();
  await find('old');
  await set('a', 'old');
  const write = shards.write.bind(shards);
  let writes = 0;
  vi.spyOn(shards, 'write').mockImplementation(async (...all) =>
    ++writes === failing ? Promise.reject(new ServiceError('internal', 'failed')) : write(...all),
  );
  await set('a', 'new').catch(() => undefined);
  const stored = (await plain.get('a', linearizable(options)))?.value;
  expect(stored).toBe(failing === 3 ? 'new' : 'old');
  for (const key of ['old', 'new']) expect(await find(key)).toEqual(key === stored ? ['a'] : []);
});

test('a delayed removal does not drop a key that the record has regained', async () => {
  const { shards, set, find } = start();
  await find('x');
  await set('a', 'x');
  const write = shards.write.bind(shards);
  let writes = 0;
  vi.spyOn(shards, 'write').mockImplementation(async (...all) => {
    if (++writes === 3) await set('a', 'x');
    return write(...all);
  });
  await set('a', 'y');
  expect([await find('x'), await find('y')]).toEqual([['a'], []]);
});
