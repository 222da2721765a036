// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { applyDomainCommand } from '../../../core/cluster/apply-domains.ts';
import { raiseLevel } from '../../../core/cluster/apply-level.ts';
import { emptyMetaState } from '../../../core/cluster/meta-state.ts';
import { retiredHostsOf } from '../../../core/cluster/retired-hosts.ts';
import { createLink, deleteLink } from '../../../core/statemachine/testing/commands.ts';
import { newRecordStore } from '../../../services/records/records.ts';
import { ReshardingCluster, splitAt, timeout } from '../../resharding/testing/resharding-cluster.ts';
import { during } from '../../testing/large-messages.ts';
import { namesIn } from '../backup/testing/keys.ts';
import { lostHosts, withLostHosts } from './lost-hosts.ts';
import { readMap } from './read-backup.ts';
import type { RebuildOptions } from './rebuild-cluster.ts';
import { rebuildContext, rebuildInMemory } from './testing/rebuild-in-memory.ts';

const dayMs = 86_400_000;
const ofMap = { hosts: [{ host: 'new.example', domain: 'old.example' }], bans: [{ kind: 'host', value: 'late.test' }] };
const pausedWebhooks = ['active'];
const everything = {
  ...ofMap,
  blocks: ['phish'],
  reports: ['revoked'],
  reportLimits: ['limited old.example'],
  pausedWebhooks,
};

/** Makes the backup `first`, and then changes one of each thing that a restore names. */
async function changedCluster() {
  const backups = new MemoryBucket();
  const cluster = await ReshardingCluster.start({
    config: { maxHotBytes: 2 ** 30 },
    sealAfterBytes: 2 ** 30,
    work: { window: { lengthMs: dayMs, graceMs: 0, sweepEveryMs: dayMs } },
    backups: { bucket: backups, policy: { intervalMs: 0, verifyIntervalMs: 0, keepMs: dayMs } },
  });
  const { chunks } = cluster;
  const records = (kind: 'sharedReport' | 'webhook') =>
    newRecordStore(cluster.dependencies, { kind, encode: utf8, decode: String });
  const block = async (code: string) =>
    cluster.write({ type: 'blockLink', dedup: deleteLink(code).dedup, code, blocked: true });
  const ban = async (value: string) =>
    cluster.admin({ type: 'changeBans', command: { type: 'setBan', ban: { kind: 'host', value }, isBanned: true } });
  const putDomain = async (...aliases: string[]) =>
    cluster.admin({ type: 'changeDomains', command: { type: 'putDomain', domain: { name: 'old.example', aliases } } });
  const settle = async (): Promise<void> => {
    const untilMs = chunks.cluster.nowMs + 2500;
    await chunks.until('a checkpoint', () => chunks.cluster.nowMs > untilMs);
  };
  const backUp = async (backup: string): Promise<void> => {
    await during(chunks, cluster.node.backups.submit({ kind: 'create', backup }, timeout));
    await chunks.until('the backup', () => namesIn(backups, `backups/${backup}`).length > 0);
  };
  await cluster.write(createLink('phish'), createLink('blocked'), createLink('plain'));
  await block('blocked');
  await ban('early.test');
  await putDomain();
  const limit = async (id: string) =>
    chunks.atRest(records('sharedReport').put(id, '{"domain":"old.example"}', timeout));
  for (const id of ['limited', 'revoked']) await chunks.atRest(records('sharedReport').put(id, '{}', timeout));
  await limit('kept');
  await chunks.atRest(records('webhook').put('webhooks', '[{"id":"active"},{"id":"off","paused":"manual"}]', timeout));
  await cluster.upload();
  await backUp('first');
  await settle();
  const atMs = chunks.cluster.nowMs;
  await cluster.complete(splitAt(1, 'm'));
  await block('phish');
  await ban('late.test');
  await putDomain('new.example');
  await chunks.atRest(records('sharedReport').delete('revoked', timeout));
  await limit('limited');
  await settle();
  const restore = async (from: MemoryBucket, to: MemoryBucket, options: Partial<RebuildOptions>) => {
    const target = rebuildContext(to, chunks.cluster.nowMs);
    const { report } = await rebuildInMemory({ ...target, from: rebuildContext(from, 0).from }, 1, options);
    return { ...report.undone, retired: (await readMap(target, report.clusterId))?.retiredHosts };
  };
  return { cluster, objects: chunks.bucket, backups, atMs, backUp, restore };
}

it('a restore names what it undid and retires later hosts, whichever store has the newer state', async () => {
  const { objects, backups, atMs, backUp, restore } = await changedCluster();
  const expected = { ...everything, retired: ofMap.hosts };
  expect(await restore(backups, new MemoryBucket(), { backup: 'first' })).toEqual({ pausedWebhooks });
  expect(await restore(objects, new MemoryBucket(), { copy: true })).toEqual({ pausedWebhooks });
  expect(await restore(objects, new MemoryBucket(), { copy: true, atMs })).toEqual(expected);
  await backUp('second');
  expect(await restore(backups, new MemoryBucket(), { backup: 'first' })).toEqual(expected);
  for (const name of namesIn(backups, 'backups/second')) backups.delete(name);
  expect(await restore(backups, objects, { backup: 'first', takeOver: true })).toEqual(expected);
});

it.each(['/checkpoint-rows/', '/chunks/'])('hosts are retired although the newer %s are lost', async (part) => {
  const { cluster, objects, backups, restore } = await changedCluster();
  for (const name of cluster.chunks.objects(part)) objects.delete(name);
  const undone = await restore(backups, objects, { backup: 'first', takeOver: true });
  expect(undone).toEqual({ ...ofMap, pausedWebhooks, retired: ofMap.hosts });
});

it('a host is not retired if it opens the right links, or if the restored state uses it', async () => {
  const { map } = await ReshardingCluster.start({});
  const restored = { ...map, domains: [{ name: 'a.test', aliases: ['moved.test'] }] };
  const domains = [
    { name: 'default', aliases: ['own.test'] },
    { name: 'b.test', aliases: ['moved.test'] },
  ];
  const outcomes = (level: number) =>
    lostHosts({ ...restored, level }, [{ ...map, domains }]).map((one) => `${one.host} ${one.restoredDomain ?? 404}`);
  expect(outcomes(9)).toEqual(['own.test default', 'b.test 404', 'moved.test a.test']);
  expect(outcomes(8)).toEqual(outcomes(9));
});

it('below level 9, a later host is retired until it is assigned again, also after an upgrade', async () => {
  const { map } = await ReshardingCluster.start({});
  const old = { ...map, level: 8 };
  const domains = [{ name: 'a.test', aliases: ['b.test'] }];
  const restored = withLostHosts(old, lostHosts(old, [{ ...map, domains }]));
  expect(retiredHostsOf(restored)).toHaveLength(2);
  const command = { type: 'putDomain', domain: { name: 'b.test', aliases: [] } } as const;
  const assigned = defined(applyDomainCommand(emptyMetaState, restored, command).state.map, 'map');
  const retired = [{ host: 'a.test', domain: 'a.test' }];
  expect(retiredHostsOf(assigned)).toEqual(retired);
  const members = map.nodes.map(({ id }) => id);
  const raised = (to: number) => raiseLevel(emptyMetaState, assigned, { to, members, why: 'a test' }).state.map;
  expect(raised(9)).toMatchObject({ retiredHosts: undefined, hostsToRetire: restored.hostsToRetire });
  expect(raised(10)).toMatchObject({ retiredHosts: retired, hostsToRetire: undefined });
});

it('a host that the restored state has already retired is reported as returning 404', async () => {
  const { map } = await ReshardingCluster.start({});
  const restored = { ...map, retiredHosts: [{ host: 'b.test', domain: 'a.test' }] };
  const lost = lostHosts(restored, [{ ...map, domains: [{ name: 'b.test', aliases: [] }] }]);
  expect(lost).toEqual([{ host: 'b.test', domain: 'b.test' }]);
  expect(withLostHosts(restored, lost).retiredHosts).toEqual(restored.retiredHosts);
  const ofDefault = lostHosts(restored, [{ ...map, domains: [{ name: 'default', aliases: ['b.test'] }] }]);
  expect(ofDefault).toEqual([{ host: 'b.test', domain: 'default' }]);
});
