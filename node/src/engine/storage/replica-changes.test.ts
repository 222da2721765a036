// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { minimumLevel } from '@shortlink/common/levels.ts';
import { expect, it } from 'vitest';
import { encodeEntry } from '../../core/statemachine/entry-codec.ts';
import { shardStateKey } from '../../core/statemachine/rows/keys.ts';
import { decodeShardState } from '../../core/statemachine/state/shard-state.ts';
import { createLink, deleteLink } from '../../core/statemachine/testing/commands.ts';
import type { KvReader } from '../../ports/kv-engine.ts';
import { engineAt, formedCluster, write } from '../testing/engine-client.ts';
import { entryIndexOf } from './engine-keys.ts';
import { decodeLogEntry, encodeLogEntry } from './log-codec.ts';
import { ReplicaChanges, localSlot } from './replica-changes.ts';

function overriding(kv: KvReader, changes: Partial<KvReader>): KvReader {
  return {
    get: (...call) => kv.get(...call),
    getMany: (...call) => kv.getMany(...call),
    cursor: (...call) => kv.cursor(...call),
    scan: (...call) => kv.scan(...call),
    ...changes,
  };
}

/** Wraps a reader so that the log entry at `index` appears to contain `data`. */
function withEntry(kv: KvReader, index: number, data: Uint8Array): KvReader {
  return overriding(kv, {
    scan: (...call) =>
      kv.scan(...call).map(({ key, value }) => ({
        key,
        value: entryIndexOf(key) === index ? encodeLogEntry({ ...decodeLogEntry(index, value), data }) : value,
      })),
  });
}

it("a deletion reports the link's creator, even if it was proposed before the create command was applied", async () => {
  const cluster = await formedCluster(1);
  const engine = engineAt(cluster, 0);
  const { kv } = engine.deps;
  const scope = defined(localSlot(kv, 1), 'replica');
  const state = () => decodeShardState(defined(kv.get('state', shardStateKey(scope)), 'state'));
  const lastOwners = (reader: KvReader) =>
    new ReplicaChanges(reader, scope).after(state().appliedIndex - 1, true).points?.map(({ owners }) => owners);
  await cluster.until('the minimum feature level', () => state().level >= minimumLevel);
  const seenIndex = state().appliedIndex;
  await write(cluster, engine, createLink('a'));
  await write(cluster, engine, deleteLink('a'));
  expect(lastOwners(kv)).toEqual([['ada']]);
  const commands = [deleteLink('a'), { type: 'noteOwners', seenIndex, owners: [] }] as const;
  const early = encodeEntry({ timeMs: 1, idempotencyWindowMs: 1000, commands });
  expect(lastOwners(withEntry(kv, state().appliedIndex, early))).toEqual([['ada']]);
  await write(cluster, engine, deleteLink('a'));
  expect(lastOwners(kv)).toEqual([[]]);
});

it('decodes only the entries that the caller consumes, so that reading a long backlog does not block the engine', async () => {
  const cluster = await formedCluster(1);
  const engine = engineAt(cluster, 0);
  const { kv } = engine.deps;
  const scope = defined(localSlot(kv, 1), 'replica');
  await write(cluster, engine, createLink('a'));
  await write(cluster, engine, createLink('b'));
  const { appliedIndex } = decodeShardState(defined(kv.get('state', shardStateKey(scope)), 'state'));
  const changes = new ReplicaChanges(withEntry(kv, appliedIndex, Uint8Array.of(255)), scope);
  const page = () => defined(changes.entries(appliedIndex - 1, appliedIndex), 'entries');
  const [first] = page();
  expect(first).toBeDefined();
  expect(() => [...page()]).toThrow(DecodeError);
});

it('only an entry that has been applied and is still in the log has a checksum', async () => {
  const cluster = await formedCluster(1);
  const engine = engineAt(cluster, 0);
  const { kv } = engine.deps;
  const scope = defined(localSlot(kv, 1), 'replica');
  const stateKey = shardStateKey(scope);
  const earlierState = kv.get('state', stateKey);
  await write(cluster, engine, createLink('a'));
  const { index } = new ReplicaChanges(kv, scope).after(undefined, false);
  const checksumWith = (changes: Partial<KvReader>) =>
    new ReplicaChanges(overriding(kv, changes), scope).checksumAt(index);
  const beforeApply: KvReader['get'] = (family, key) =>
    family === 'state' && Buffer.compare(key, stateKey) === 0 ? earlierState : kv.get(family, key);
  expect(checksumWith({})).toBeTypeOf('number');
  expect(checksumWith({ get: beforeApply })).toBeUndefined();
  expect(checksumWith({ scan: () => [] })).toBeUndefined();
});
