// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { configMap, configMaps } from '../conformance/fixtures.ts';
import { EtcdDouble } from './etcd-double.ts';

function put(store: EtcdDouble, name: string, n: string): number {
  store.put(configMaps, configMap(name, { namespace: 'x' }, { n }));
  return store.revision;
}

function textAt(store: EtcdDouble, revision: number): string {
  return store
    .allAt(configMaps, revision)
    .map((one) => `${one.metadata.name}${(one as ReturnType<typeof configMap>).data?.['n']}`)
    .join();
}

test('reconstructs the objects at any revision that is still in the history', () => {
  const store = new EtcdDouble(100);
  const states: [number, string][] = [[store.revision, '']];
  const note = (text: string): number => states.push([store.revision, text]);
  put(store, 'b', '1');
  note('b1');
  put(store, 'a', '1');
  note('a1,b1');
  put(store, 'b', '2');
  note('a1,b2');
  store.remove(configMaps, { namespace: 'x', name: 'a' });
  note('b2');
  put(store, 'a', '3');
  note('a3,b2');
  for (const [revision, text] of states) expect(textAt(store, revision)).toBe(text);
});

test('records an event for every revision, and compacts the oldest events when the history is full', () => {
  const store = new EtcdDouble(10);
  const first = put(store, 'a', '0');
  expect(store.eventAfter(first - 1)).toMatchObject({ revision: first, before: undefined });
  expect(store.eventAfter(first)).toBeUndefined();
  for (let i = 1; i <= 10; i++) put(store, 'a', `${i}`);
  expect(store.compactedRevision).toBeGreaterThan(first);
  const rest = store.eventsAfter(store.compactedRevision);
  expect(rest.map((one) => one.revision)).toEqual(
    Array.from({ length: store.revision - store.compactedRevision }, (_each, i) => store.compactedRevision + 1 + i),
  );
  expect(store.eventAfter(store.revision - 1)).toMatchObject({ revision: store.revision });
  store.compact();
  expect([store.compactedRevision, store.eventsAfter(0)]).toEqual([store.revision, []]);
});

test('notifies listeners only if a write changes something', () => {
  const store = new EtcdDouble(10);
  let notifications = 0;
  const stop = store.onChange(() => notifications++);
  put(store, 'a', '1');
  store.remove(configMaps, { namespace: 'x', name: 'b' });
  stop();
  put(store, 'a', '2');
  expect(notifications).toBe(1);
});
