// SPDX-License-Identifier: Apache-2.0
// Checks that the audit log, its cursors and the other records of feature level 5 survive uploads, splits, merges,
// snapshots and restores.
import { defined } from '@shortlink/common/assert.ts';
import { isText } from '@shortlink/common/shape.ts';
import { describe, expect, it, vi } from 'vitest';
import { MemoryBucket } from '../../../sim/object-store/memory-bucket.ts';
import { decodeCommand } from '../../core/statemachine/command-codec.ts';
import { createLink, createLinks, dedup, deleteLink, updateLink } from '../../core/statemachine/testing/commands.ts';
import { auditStatus } from '../../services/admin/audit-log/audit-status.ts';
import { EventService } from '../../services/admin/audit-log/events.ts';
import type { EventPage, EventQuery } from '../../services/admin/audit-log/events.ts';
import { jsonRecords } from '../../services/records/json-records.ts';
import { newRecordStore } from '../../services/records/records.ts';
import { ShardMachine } from '../machines/shard-machine.ts';
import type { RestoreOptions } from '../recovery/restore/restore-cluster.ts';
import { restoreContext, restoreInMemory } from '../recovery/restore/testing/restore-in-memory.ts';
import { during } from '../testing/large-messages.ts';
import { decodeList } from '../wire/shard-payload.ts';
import { linearizable, ReshardingCluster, splitAt, timeout } from './testing/resharding-cluster.ts';

const eventsKeepMs = 86_400_000;
const hot = { config: { eventsKeepMs } };
const cold = { sealAfterBytes: 1, config: { eventsKeepMs, maxHotBytes: 2 ** 30 } };

async function list(cluster: ReshardingCluster, query: Partial<EventQuery> = {}): Promise<EventPage> {
  const service = new EventService(cluster.dependencies, eventsKeepMs);
  return cluster.chunks.atRest(service.list({ limit: 1000, ...query }, timeout));
}

const kinds = [
  'user',
  'team',
  'webhook',
  'webhookCursor',
  'scimUser',
  'deactivation',
  'scimGroup',
  'indexEntry',
  'indexProgress',
  'signInOptions',
  'sharedReport',
  'reportKey',
  'utmPreset',
  'qrDesign',
  'linkFlag',
  'unknownCodes',
  'dismissal',
  'reuseKey',
  'linkAlias',
  'aliasScan',
  'externalId',
  'eventPurge',
] as const;

function storesOf({ dependencies }: ReshardingCluster) {
  return kinds.map((kind) => ({ kind, store: newRecordStore(dependencies, jsonRecords(kind, isText)) }));
}

async function putRecords(cluster: ReshardingCluster): Promise<void> {
  await cluster.chunks.atRest(
    Promise.all(storesOf(cluster).map(async ({ kind, store }) => store.put('id', kind, timeout))),
  );
}

async function getRecords(cluster: ReshardingCluster): Promise<readonly unknown[]> {
  const values = storesOf(cluster).map(async ({ store }) => (await store.get('id', linearizable))?.value);
  return cluster.chunks.atRest(Promise.all(values));
}

describe.each([
  { tier: 'hot', options: hot },
  { tier: 'cold', options: cold },
])('$tier events', ({ tier, options }) => {
  it('reach a consumer exactly once and in order while their shards merge and split', async () => {
    const cluster = await ReshardingCluster.start({ ...options, config: { ...options.config, initialShards: 2 } });
    // Both shards assign the same revisions at the same times.
    const codes = ['0-a', 'z-a', '0-b', 'z-b'];
    await cluster.write(...codes.map((code) => createLink(code)));
    await putRecords(cluster);
    const consumed: EventPage['events'][number][] = [];
    let cursor: string | undefined;
    const consume = async (limit: number): Promise<void> => {
      const page = await list(cluster, { cursor, limit });
      consumed.push(...page.events);
      ({ cursor } = page);
    };
    const plans = [{ kind: 'merge', shards: [1, 2] } as const, splitAt(3, '0-b'), splitAt(5, 'z-b')];
    for (const [i, plan] of plans.entries()) {
      await consume(3);
      await cluster.write(...codes.map((code) => updateLink(code, { url: `https://example.com/${i}` })));
      if (tier === 'cold') await cluster.makeCold();
      await cluster.complete(plan);
    }
    await consume(100);
    expect(await getRecords(cluster)).toEqual(kinds);
    for (const code of codes) {
      const events = consumed.filter(({ subject }) => subject === code);
      expect(events.map(({ url }) => url)).toEqual([code, 0, 1, 2].map((path) => `https://example.com/${path}`));
      expect(events.map(({ fields }) => fields.join())).toEqual(['', 'url', 'url', 'url']);
      expect((await list(cluster, { code })).events).toEqual(events);
    }
  });
});

describe.each(['hot', 'cold'])('a %s run of events', (tier) => {
  it('is divided by a split, and reunited by a merge (EV-I3)', async () => {
    const cluster = await ReshardingCluster.start(tier === 'hot' ? hot : cold);
    const codes = ['aaaa', 'zzzz', 'bbbb', 'yyyy'];
    const batch = { ...createLinks(codes), actors: [{ name: 'ann', from: 0 }] };
    await cluster.chunks.atRest(cluster.shards.write(1, [batch], timeout));
    const { events } = await list(cluster);
    expect(events).toMatchObject(
      codes.map((code) => ({ subject: code, actor: 'ann', url: `https://example.com/${code}` })),
    );
    const { cursor } = await list(cluster, { limit: 1 });
    const plans = [splitAt(1, 'm'), { kind: 'merge', shards: [2, 3] } as const, splitAt(4, 'b')];
    for (const [i, plan] of plans.entries()) {
      if (tier === 'cold') await cluster.makeCold();
      await cluster.write(deleteLink(defined(codes[i], 'code')));
      await cluster.complete(plan);
      const types = ['link.created'] as const;
      expect((await list(cluster, { types })).events).toEqual(events);
      expect((await list(cluster, { types, cursor })).events).toEqual(events.slice(1));
      expect((await list(cluster, { types, isNewestFirst: true })).events).toEqual(events.toReversed());
      for (const event of events) expect((await list(cluster, { types, code: event.subject })).events).toEqual([event]);
    }
  });
});

it('events and cursors from before feature level 13 stay valid beside runs', async () => {
  const cluster = await ReshardingCluster.start({ config: { eventsKeepMs, supportedLevel: 12 } });
  await cluster.write(createLink('a'), createLink('b'));
  const { events } = await list(cluster);
  const { cursor } = await list(cluster, { limit: 1 });
  const { chunks } = cluster;
  await chunks.cluster.stop(0);
  chunks.cluster.start(0, { supportedLevel: 13 });
  chunks.restarted(0);
  await chunks.untilAtRest('level 13', () => {
    const machine = cluster.node.engine.replicas.byShard.get(1)?.machine;
    return machine instanceof ShardMachine && machine.level === 13;
  });
  await cluster.write(createLink('c'));
  await cluster.write(deleteLink('a'));
  expect(await cluster.read({ type: 'runEvent', code: 'c' })).toMatchObject({ events: [{ subject: 'c' }] });
  const later = [{ subject: 'c' }, { type: 'link.deleted' }];
  expect((await list(cluster)).events).toMatchObject([...events, ...later]);
  expect((await list(cluster, { cursor })).events).toMatchObject([events[1], ...later]);
});

it('a split also copies events and replacements that are recorded after the old shard has been scanned', async () => {
  const cluster = await ReshardingCluster.start(hot);
  await cluster.write(createLink('a'));
  const { router } = cluster.node.engine;
  const route = router.route.bind(router);
  const held: (() => void)[] = [];
  router.route = (request, response) => {
    const isClose =
      request.kind === 'write' &&
      request.shard === 1 &&
      decodeList(request.payload, decodeCommand)[0]?.type === 'close';
    if (isClose) held.push(() => route(request, response));
    else route(request, response);
  };
  await cluster.begin(splitAt(1, 'm'));
  await cluster.chunks.untilAtRest('the scan', () => held.length > 0);
  const originals = [await cluster.read({ type: 'link', code: 'a' }), ...(await cluster.write(createLink('z')))];
  await cluster.write(deleteLink('a'));
  const url = 'https://example.com/replaced';
  for (const link of originals.flatMap((result) => (result?.kind === 'link' ? [result.link] : []))) {
    const conditions = { code: link.code, restores: link.code === 'a', ifCreator: link.creatorId };
    await cluster.write({ type: 'replaceLink', dedup: dedup(), link: { ...link, url }, ...conditions });
  }
  const { events } = await list(cluster);
  router.route = route;
  for (const send of held) send();
  await cluster.untilEnded();
  expect([cluster.ids, events.length]).toEqual([[2, 3], 5]);
  for (const code of ['a', 'z']) expect(await cluster.read({ type: 'link', code })).toMatchObject({ link: { url } });
  expect((await list(cluster)).events).toEqual(events);
});

it('a restore from the object store or a backup keeps the events, and existing cursors remain valid', async () => {
  const backups = { bucket: new MemoryBucket(), policy: { intervalMs: 0, verifyIntervalMs: 0, keepMs: eventsKeepMs } };
  const cluster = await ReshardingCluster.start({ backups, config: cold.config });
  const { chunks } = cluster;
  await putRecords(cluster);
  // The second change is stored in an incremental checkpoint.
  for (const command of [createLink('a'), deleteLink('a')]) {
    await cluster.write(command);
    const untilMs = chunks.cluster.nowMs + 3000;
    await chunks.until('a checkpoint', () => chunks.cluster.nowMs > untilMs);
  }
  const { events, cursor } = await list(cluster);
  expect(events).toHaveLength(2);
  const check = async (from: MemoryBucket, options: Partial<RestoreOptions>): Promise<void> => {
    const [bucket, { nowMs }] = [new MemoryBucket(), chunks.cluster];
    const context = { ...restoreContext(from, nowMs), to: restoreContext(bucket, nowMs).to };
    const { platters } = await restoreInMemory(context, 1, { ...options, copy: true });
    const copy = await ReshardingCluster.start({ ...hot, bucket, platters, seed: 9 });
    expect([(await list(copy)).events, await getRecords(copy)]).toEqual([events, kinds]);
    await copy.write(createLink('b'));
    expect((await list(copy, { cursor })).events).toMatchObject([{ subject: 'b' }]);
  };
  await check(chunks.bucket, {});
  await during(chunks, cluster.node.backups.submit({ kind: 'create', backup: 'one' }, timeout));
  await chunks.until('the backup', () => backups.bucket.head('backups/one.json') !== undefined, 1000);
  await check(backups.bucket, { backup: 'one' });
});

it('a node receives events through a snapshot, and the audit status reports if nodes disagree on events.keepDays', async () => {
  const cluster = await ReshardingCluster.start({ nodes: 3, config: { eventsKeepMs, compactEntries: 5 } });
  const { chunks } = cluster;
  const replicaOf = (i: number) => defined(chunks.cluster.engines[i]?.replicas.byShard.get(1), 'replica');
  const status = async () => {
    const response = await cluster.admin({ type: 'ring' });
    const self = { nodeId: cluster.node.engine.nodeId, map: cluster.map };
    return auditStatus(eventsKeepMs, self, response.type === 'ring' ? response.report : undefined);
  };
  expect(await status()).toEqual({ state: 'on', keepDays: 1, problem: null });
  await chunks.cluster.stop(2);
  await putRecords(cluster);
  for (let i = 0; i < 30; i++) await cluster.write(createLink(`link${i}`));
  await cluster.write(deleteLink('link0'));
  await chunks.cluster.run(50);
  const { nodeId: node } = chunks.cluster.start(2, { eventsKeepMs: 0 });
  chunks.restarted(2);
  const before = replicaOf(2).machine;
  await chunks.untilAtRest('the catch-up', () => replicaOf(2).machine.status().revision === 31 + kinds.length);
  expect(replicaOf(2).machine, 'a snapshot replaces the state machine').not.toBe(before);
  const { events } = await list(cluster);
  const read = cluster.shards.read.bind(cluster.shards);
  vi.spyOn(cluster.shards, 'read').mockImplementation(async (shard, operations) =>
    read(shard, operations, { ...timeout, consistency: 'stale', node }),
  );
  expect([events.length, (await list(cluster)).events]).toEqual([31, events]);
  expect(await getRecords(cluster)).toEqual(kinds);
  await chunks.cluster.run(50);
  expect(await status()).toMatchObject({
    state: 'inconsistent',
    problem: 'some changes are not audited, because nodes disagree about events.keepDays (1 on n0, n1; 0 on n2)',
  });
});
