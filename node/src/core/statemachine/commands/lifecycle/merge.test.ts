// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, it } from 'vitest';
import { witnessesOf } from '../../../lifecycle/merge-rules.ts';
import { decodeGarbageRecord } from '../../../lifecycle/records-codec.ts';
import { namespaceRange, namespaces } from '../../rows/keys.ts';
import { createLink, deleteLink, kvDelete, kvPut } from '../../testing/commands.ts';
import { placement, retireOldest } from '../../testing/lifecycle.ts';
import { beginMerge, mergeChunks, mergedBy, newestChunks, pendingMerge, replaceSteps } from '../../testing/merges.ts';
import { TestShard } from '../../testing/test-shard.ts';
import type { Command } from '../table.ts';

/** Creates a shard with one chunk for each batch of commands, by sealing and retiring a generation after each batch. */
function shardOf(...batches: readonly (readonly Command[])[]): TestShard {
  const shard = new TestShard();
  shard.state.confState = { ...shard.state.confState, voters: [1, 2, 3] };
  for (const batch of batches) addChunk(shard, ...batch);
  return shard;
}

function addChunk(shard: TestShard, ...commands: readonly Command[]): void {
  for (const command of commands) shard.apply(shard.coldChecked(command));
  shard.seal();
  retireOldest(shard);
}

function garbage(shard: TestShard): string[] {
  return shard.memory
    .scan(namespaceRange(namespaces.garbage, shard.scope), { limit: 100 })
    .map(({ value }) => decodeGarbageRecord(value).name);
}

const names = (shard: TestShard): string[] =>
  shard.runs().flatMap(({ chunks }) => chunks.map(({ object }) => object.name));

function verdict(shard: TestShard, command: Command): unknown {
  const result = shard.apply(command);
  return result.kind === 'lifecycle' ? result.verdict : result.kind;
}

const threeLinks = (): TestShard => shardOf([createLink('a')], [createLink('b')], [createLink('c')]);

describe('CL-I11: REPLACE', () => {
  it('replaces the input chunks with the output chunks and marks the inputs as garbage', async () => {
    const shard = threeLinks();
    expect(await mergeChunks(shard, newestChunks(shard, 2), 2)).toEqual({ kind: 'lifecycle', verdict: 'done' });
    const merge = shard.runs()[0];
    expect(merge).toMatchObject({ firstGeneration: 2, lastGeneration: 3 });
    expect(merge?.chunks).toHaveLength(2);
    expect(merge?.chunks[0]).toMatchObject({ level: 1, addedVersion: 4, holders: ['n1', 'n3'] });
    expect(names(shard)).toContain('chunk-1');
    expect(garbage(shard)).toEqual(['chunk-2', 'chunk-3']);
    expect(pendingMerge(shard)).toBeUndefined();
    for (const code of ['a', 'b', 'c']) expect(shard.read({ type: 'link', code })).toMatchObject({ kind: 'link' });
  });

  it('does not invalidate cold checks, because a merge only moves rows', async () => {
    const shard = threeLinks();
    const checked = shard.coldChecked(createLink('a'));
    const absent = shard.coldChecked(createLink('d'));
    const { retiredVersion } = shard.state;
    await mergeChunks(shard, newestChunks(shard, 3));
    expect(shard.state).toMatchObject({ chunkSetVersion: 4, retiredVersion });
    expect(shard.apply(checked)).toMatchObject({ kind: 'taken' });
    expect(shard.apply(absent)).toMatchObject({ kind: 'link' });
  });

  it('requires enough copies of every output chunk, and must come from a node that did not run the merge', async () => {
    const shard = threeLinks();
    beginMerge(shard, newestChunks(shard, 3));
    const merged = await mergedBy(shard, 1);
    const replace: Command = { type: 'replace', merge: merged.merge, node: 'n2', placement };
    expect(verdict(shard, replace)).toBe('early');
    expect(verdict(shard, merged)).toBe('done');
    expect(verdict(shard, { ...replace, node: 'n1' })).toBe('sameNode');
    expect(verdict(shard, replace)).toBe('tooFewHolders');
    const [first = '', ...rest] = merged.outputs.map(({ name }) => name);
    const holds = (node: string, held: readonly string[]): Command => ({
      type: 'holdings',
      node,
      holds: held,
      drops: [],
      placement,
    });
    for (const node of ['n1', 'n3']) shard.apply(holds(node, rest));
    expect(verdict(shard, replace), 'one output chunk still has no copies').toBe('tooFewHolders');
    for (const node of ['n1', 'n3']) shard.apply(holds(node, [first]));
    const drop: Command = { type: 'holdings', node: 'n3', holds: [], drops: [first], placement };
    expect(shard.apply(drop), 'the pending REPLACE depends on this copy').toEqual({ kind: 'holdings', kept: [first] });
    expect(verdict(shard, replace)).toBe('done');
    expect(shard.apply(drop), 'the placement requires two copies').toEqual({ kind: 'holdings', kept: [first] });
  });
});

describe('CL-I2: every step of a merge', () => {
  it('is a no-op if it is early, late or duplicated, or if it refers to another merge', async () => {
    const shard = threeLinks();
    expect(verdict(shard, { type: 'merged', merge: 5, outputs: [], dropped: { rows: 0, checksum: '00' } })).toBe(
      'late',
    );
    const inputs = newestChunks(shard, 2);
    const begin: Command = {
      type: 'merge',
      node: 'n1',
      inputs: inputs.map(({ object }) => object.name),
      chunkSetVersion: 3,
    };
    expect(verdict(shard, begin)).toBe('done');
    expect(verdict(shard, begin)).toBe('late');
    expect(verdict(shard, { ...begin, node: 'n2' })).toBe('busy');
    const merged = await mergedBy(shard, 10);
    const steps = [merged, ...replaceSteps(merged)];
    for (const step of steps) shard.apply(step);
    const hash = shard.state.stateHash;
    const version = shard.state.lifecycleVersion;
    for (const step of [begin, ...steps, { type: 'mergeAbandoned' as const, merge: merged.merge }]) {
      const result = shard.apply(step);
      if (result.kind === 'lifecycle') expect(['late', 'stale']).toContain(result.verdict);
    }
    expect(shard.state.stateHash).toBe(hash);
    expect(shard.state.lifecycleVersion).toBe(version);
  });

  it('counts as the progress of a verifier only if that node has not been as far before', async () => {
    const shard = threeLinks();
    beginMerge(shard, newestChunks(shard, 2));
    const merged = await mergedBy(shard, 10);
    const report = (node: string, steps: number, merge = merged.merge) =>
      verdict(shard, { type: 'verifying', merge, node, steps });
    expect(report('n2', 5)).toBe('early');
    shard.apply(merged);
    expect([report('n2', 5), report('n3', 2), report('n2', 5)]).toEqual(['done', 'done', 'late']);
    expect(report('n2', 9, merged.merge + 1)).toBe('late');
    expect(pendingMerge(shard)?.progress).toEqual([
      { node: 'n3', steps: 2 },
      { node: 'n2', steps: 5 },
    ]);
  });

  it('is ignored once the merge has been abandoned and its outputs have become garbage', async () => {
    const shard = threeLinks();
    beginMerge(shard, newestChunks(shard, 2));
    const merged = await mergedBy(shard, 10);
    shard.apply(merged);
    const abandoned: Command = { type: 'mergeAbandoned', merge: merged.merge };
    expect(verdict(shard, { type: 'mergeAbandoned', merge: merged.merge + 1 })).toBe('late');
    expect(verdict(shard, abandoned)).toBe('done');
    expect(garbage(shard)).toEqual(merged.outputs.map(({ name }) => name));
    for (const step of [merged, ...replaceSteps(merged)]) shard.apply(step);
    expect(names(shard)).toEqual(['chunk-3', 'chunk-2', 'chunk-1']);
    expect(verdict(shard, abandoned)).toBe('late');
    expect(await mergeChunks(shard, newestChunks(shard, 2))).toEqual({ kind: 'lifecycle', verdict: 'done' });
  });

  it('still applies if a generation is retired during the merge, and the newer chunk takes precedence', async () => {
    const shard = threeLinks();
    beginMerge(shard, newestChunks(shard, 3));
    addChunk(shard, deleteLink('a'), createLink('d'));
    const merged = await mergedBy(shard, 10);
    for (const step of [merged, ...replaceSteps(merged)]) shard.apply(step);
    expect(names(shard)).toEqual(['chunk-4', ...merged.outputs.map(({ name }) => name)]);
    expect(shard.read({ type: 'link', code: 'a' })).toMatchObject({ kind: 'gone' });
  });
});

describe('CL-I12: a merge', () => {
  it('never drops the tombstone of a link, even at the bottom level', async () => {
    const shard = shardOf([createLink('dead')], [deleteLink('dead')], [createLink('alive')]);
    await mergeChunks(shard, newestChunks(shard, 3));
    expect(shard.runs()).toHaveLength(1);
    const again = shard.apply(shard.coldChecked(createLink('dead')));
    expect(again).toEqual({ kind: 'taken', dead: true });
  });

  it('drops the tombstone of a key only if no older chunk can contain the key', async () => {
    const shard = shardOf([kvPut('k', '1'), kvPut('z', '1')], [kvDelete('k')], [kvPut('a', '1'), kvPut('l', '1')]);
    await mergeChunks(shard, newestChunks(shard, 2));
    const rows = (): number => newestChunks(shard, 1).reduce((sum, { object }) => sum + object.rows, 0);
    expect(rows(), 'the tombstone is kept because chunk-1 may contain the key').toBe(3);
    expect(shard.read({ type: 'kvGet', key: Uint8Array.of(0x6b) })).toMatchObject({ row: undefined });
    await mergeChunks(shard, newestChunks(shard, 2));
    expect(rows()).toBe(3);
    expect(shard.read({ type: 'kvGet', key: Uint8Array.of(0x6b) })).toMatchObject({ row: undefined });
  });

  it('may drop all rows', async () => {
    const shard = shardOf([kvPut('k', '1')], [kvDelete('k')]);
    expect(await mergeChunks(shard, newestChunks(shard, 2))).toEqual({ kind: 'lifecycle', verdict: 'done' });
    expect(shard.runs()).toEqual([]);
    expect(shard.apply(shard.coldChecked(kvPut('k', '2')))).toMatchObject({ kind: 'kv', existed: false });
  });
});

it('a merge has witnesses only from level 13, and its outputs record the revision of those that it began with', async () => {
  const shard = threeLinks();
  const inputs = names(shard).slice(-1);
  const erase = (): unknown =>
    verdict(shard, {
      type: 'merge',
      node: 'n1',
      inputs,
      chunkSetVersion: shard.state.chunkSetVersion,
      hasWitnesses: true,
    });
  shard.state.level = 12;
  expect(erase()).toBe('early');
  shard.state.level = 13;
  expect(erase()).toBe('done');
  const witnessed = newestChunks(shard, 1)[0]?.object.maxRevision;
  addChunk(shard, createLink('d'));
  const witnesses = witnessesOf(defined(pendingMerge(shard), 'merge'), newestChunks(shard, 4));
  expect(witnesses.map(({ lastGeneration }) => lastGeneration)).toEqual([3, 2]);
  const merged = await mergedBy(shard, 100);
  for (const step of [merged, ...replaceSteps(merged)]) shard.apply(step);
  expect(newestChunks(shard, 1, 3)).toMatchObject([{ lastGeneration: 1, level: 0, erasedRevision: witnessed }]);
});
