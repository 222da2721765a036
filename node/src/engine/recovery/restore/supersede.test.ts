// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { beforeAll, expect, it } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import {
  clusterManifestName,
  livenessProbeName,
  shardManifestName,
  supersededName,
} from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import { putDocument } from '../../cold/object-store/documents.ts';
import { lastSuccessor } from '../../cold/object-store/supersession.ts';
import { announceLiveness } from './liveness.ts';
import { readMap } from './read-backup.ts';
import { previewRestore } from './restore-cluster.ts';
import type { RestoreOptions } from './restore-cluster.ts';
import type { RestoreContext } from './restore-context.ts';
import { backedUpCluster } from './testing/backed-up-cluster.ts';
import type { BackedUpCluster } from './testing/backed-up-cluster.ts';
import { restoreContext, restoreInMemory } from './testing/restore-in-memory.ts';

let source: BackedUpCluster;

beforeAll(async () => void (source = await backedUpCluster()));

/** Restores the backup into an empty object store, and returns a function that restores it there again. */
async function restoredOnce() {
  const objects = new MemoryBucket();
  const { nowMs } = source.chunks.cluster;
  let seed = 100;
  const contextOf = (): RestoreContext => ({
    ...restoreContext(objects, nowMs, ++seed),
    from: restoreContext(source.backups, nowMs).from,
  });
  const restore = async (options: Partial<RestoreOptions> = {}, change: Partial<RestoreContext> = {}) =>
    (await restoreInMemory({ ...contextOf(), ...change }, 1, { backup: 'first', again: true, ...options })).report;
  return { objects, contextOf, restore, first: (await restore()).clusterId };
}

it('a second restore supersedes the first, which its dry run only names', async () => {
  const { objects, contextOf, restore, first } = await restoredOnce();
  const options = { cluster: undefined, backup: 'first', again: true, resumes: false, skipDamaged: false, nodes: [] };
  expect(await previewRestore(contextOf(), options)).toMatchObject({ superseded: [first] });
  expect(objects.head(supersededName(first))).toBeUndefined();
  const second = await restore();
  expect(second.superseded).toEqual([first]);
  expect(await lastSuccessor(contextOf().to, source.clusterId)).toBe(second.clusterId);
});

it('an unattended restore discards the uploads of an earlier one only if it names that cluster', async () => {
  const { objects, contextOf, restore: restoreWith, first } = await restoredOnce();
  // The uploads are not real manifests, so they cannot be compared.
  const restore = async (options: Partial<RestoreOptions>) => restoreWith({ ...options, exact: true });
  const upload = async (clusterId: string) =>
    contextOf().to.objects.put(shardManifestName(clusterId, 1, 1), Uint8Array.of(1), { timeoutMs: 1000 });
  await upload(first);
  await expect(restore({ discard: [] })).rejects.toThrow(`--discard ${first}`);
  expect(objects.head(supersededName(first))).toBeUndefined();
  const second = await restore({ discard: [first] });
  expect(second.superseded).toEqual([first]);
  // An interrupted restore has uploaded nothing, and can be repeated.
  const { clusterId } = await restore({ discard: [first] });
  await upload(clusterId);
  await expect(restore({ discard: [first] })).rejects.toThrow(`--discard ${clusterId}`);
  expect(objects.head(supersededName(clusterId))).toBeUndefined();
});

it('leaves a running cluster alone, even if it may take over from its source', async () => {
  const { objects, contextOf, restore, first } = await restoredOnce();
  await announceLiveness(contextOf().to, first, 1000);
  const responds = { sleep: async () => objects.delete(livenessProbeName(first)) };
  const second = await restore({}, responds);
  expect(second).toMatchObject({
    superseded: [],
    problems: [expect.stringContaining(`${first} was not superseded`)],
  });
  expect(objects.head(supersededName(first))).toBeUndefined();
  expect((await restore({ takeOver: true }, responds)).superseded).not.toContain(first);
});

it('a failed restore supersedes nothing', async () => {
  const { objects, restore, first } = await restoredOnce();
  await expect(restore({ openVolumes: async () => Promise.reject(new Error('full')) })).rejects.toThrow('full');
  expect(objects.head(supersededName(first))).toBeUndefined();
});

it('supersedes an unrelated cluster only if its volume is replaced', async () => {
  const { contextOf, restore, first } = await restoredOnce();
  const { to } = contextOf();
  const map = defined(await readMap(to, first), 'the map');
  const clusterId = 'eeeeeeee-eeee-4eee-8eee-eeeeeeeeeeee';
  const unrelated = { ...map, clusterId, policy: { ...map.policy, rebuilt: undefined } };
  const manifest = { kind: 'cluster', version: documentVersion, clusterId, map: unrelated } as const;
  await putDocument(to, clusterManifestName(clusterId, map.epoch), manifest);
  expect((await restore({ replacedNode: 'another' })).superseded).not.toContain(clusterId);
  expect((await restore({ replacedNode: map.nodes[0]?.id })).superseded).toContain(clusterId);
});
