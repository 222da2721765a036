// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { describe, expect, it } from 'vitest';
import { FakeDisk } from '../../../../sim/disk/disk.ts';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { backupManifestName } from '../../../core/backup/backup-names.ts';
import { allPartitions } from '../../../core/links/clicks/rows/click-records.ts';
import { erasedHead } from '../../../core/statemachine/rows/series-row.ts';
import { updateLink } from '../../../core/statemachine/testing/commands.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { userPolicy } from '../../../servers/testing/api-fixture.ts';
import { foldPartitions } from '../../../services/analytics/clicks/fold/fold-partitions.ts';
import { importVisits } from '../../../services/analytics/clicks/record/import-visits.ts';
import { person } from '../../../services/analytics/clicks/testing/click-cluster.ts';
import { invitedAdmins } from '../../../services/people/deactivations.ts';
import { migrateKeys } from '../../../services/people/key-migration.ts';
import { signIn } from '../../../services/people/provider-sign-in.ts';
import { linkSeries } from '../../../services/shared/link-series.ts';
import { putDocument } from '../../cold/object-store/documents.ts';
import { linearizable, splitAt, timeout } from '../../resharding/testing/resharding-cluster.ts';
import { during } from '../../testing/large-messages.ts';
import { readBackupManifest } from '../backup/catalog.ts';
import { namesIn } from '../backup/testing/keys.ts';
import { readMap } from './read-backup.ts';
import { previewRestore } from './restore-cluster.ts';
import type { RestoreOptions } from './restore-cluster.ts';
import type { RestoreContext } from './restore-context.ts';
import { restoreContext, restoreInMemory } from './testing/restore-in-memory.ts';
import {
  backupPolicy,
  contextOf,
  copyOf,
  restore,
  start,
  storedReport,
  storedWebhook,
  url,
} from './testing/restored-cluster.ts';
import type { Started } from './testing/restored-cluster.ts';

const purgedUrl = 'https://example.com/personal-data';
const passwordHash = 'hash';
const limitedReport = JSON.stringify(storedReport({ domain: 'old.example' }));

it('keeps the statistics of an erased owner erased, and counts later clicks', async () => {
  const old = await start();
  const visit = async ({ cluster, links, run }: Started, code: string, creatorId: string) => {
    const link = await run(links.create({ code, url, creatorId }, timeout));
    const visits = [{ visitor: person, atMs: cluster.chunks.cluster.nowMs, count: 1 }];
    await run(importVisits(cluster.dependencies, [{ link, visits }], timeout));
  };
  const totals = async ({ clicks, run }: Started) => {
    const queries = ['ann', 'bob'].map((creatorId) => ({ creatorId, currentLinks: false, interval: 'day' }) as const);
    return (await run(Promise.all(queries.map(async (query) => clicks.stats(query, timeout))))).map(
      ({ allTime }) => allTime.clicks,
    );
  };
  await visit(old, 'a', 'ann');
  await old.run(foldPartitions({ ...old.cluster.dependencies, keepDays: 0, pace: async () => {} }, 1, allPartitions));
  await visit(old, 'b', 'ann');
  await visit(old, 'c', 'bob');
  await old.cluster.upload();
  const atMs = await old.settle();
  expect(await totals(old)).toEqual([2, 1]);
  await old.run(old.links.purgeMatching({ everything: true, creatorId: 'ann' }, timeout));
  await old.settle();
  const { bucket } = old.cluster.chunks;
  const restored = await restore(old, bucket, new MemoryBucket(), { copy: true, atMs });
  expect(await totals(restored)).toEqual([0, 1]);
  const rows = await restored.run(restored.records('clickRow').list({ limit: 10 }, linearizable));
  expect(rows.records.filter(({ id }) => id.startsWith('ann'))).toEqual([]);
  await visit(restored, 'd', 'ann');
  expect(await totals(restored)).toEqual([1, 1]);
});

/** Makes the backup `first`, splits the shard, and then withdraws one of each thing. */
async function changedCluster(isCold: boolean) {
  const old = await start();
  const { cluster, links, users, teams, run, records } = old;
  const profile = (subject: string) => ({ issuer: userPolicy.issuer, subject, name: subject, groups: ['admins'] });
  const putDomain = async (...aliases: string[]) =>
    cluster.admin({ type: 'changeDomains', command: { type: 'putDomain', domain: { name: 'old.example', aliases } } });
  for (const code of ['phish', 'secret', 'edited', 'deleted', 'trashed']) await old.create(code);
  await old.create('once', { maxVisits: 1 });
  const series = linkSeries(await old.create('purged', { url: purgedUrl }));
  await run(records('clickRow').put(`${series}\u00000000001`, 'clicks', timeout));
  await run(links.update('secret', { url: `${url}second` }, timeout));
  await run(links.delete('trashed', timeout));
  const keys = { kept: await old.newKey('kept'), revoked: await old.newKey('revoked'), gone: await old.newKey('gone') };
  const [ann, bob] = [
    await run(users.record(profile('ann'), timeout)),
    await run(users.record(profile('bob'), timeout)),
  ];
  await run(teams.put({ name: 'news', groups: [], members: ['a', 'b'] }, { ...timeout, checkNew: async () => {} }));
  for (const id of ['stays', 'leaves']) await old.signIn(id);
  for (const id of ['limited', 'revoked'])
    await run(records('sharedReport').put(id, JSON.stringify(storedReport()), timeout));
  const webhooks = [storedWebhook('active'), storedWebhook('off', { paused: 'manual' })];
  await run(records('webhook').put('webhooks', JSON.stringify(webhooks), timeout));
  await putDomain();
  if (isCold) await cluster.upload();
  await old.backUp('first');
  const atMs = await old.settle();
  await cluster.complete(splitAt(1, 'm'));

  for (const code of ['phish', 'trashed']) await run(links.setBlocked(code, true, timeout));
  await cluster.write({ ...updateLink('secret'), attributes: { passwordHash } });
  await run(links.delete('secret', timeout));
  await run(links.update('edited', { url: `${url}wrong`, disabled: true }, timeout));
  await run(links.delete('deleted', timeout));
  await old.visit('once');
  await run(links.purge('purged', timeout));
  await old.create('menu', { url: `${url}menu`, maxVisits: 2 });
  await old.visit('menu');
  await run(old.apiKeys.revoke(keys.revoked, timeout));
  await run(old.apiKeys.delete(keys.gone, timeout));
  const intruder = await old.newKey('intruder');
  await run(users.setDisabled(ann.id, true, timeout));
  await run(users.deactivations.add('bob', timeout));
  await run(teams.put({ name: 'news', groups: [], members: ['b', 'c'] }, { ...timeout, checkNew: async () => {} }));
  await run(old.sessions.deleteAll('leaves', timeout));
  await run(records('sharedReport').delete('revoked', timeout));
  await run(records('sharedReport').put('limited', limitedReport, timeout));
  await run(old.bans.add({ kind: 'host', value: 'late.test' }, timeout));
  await putDomain('new.example');
  if (isCold) await cluster.upload();
  await old.settle();
  await old.stop();
  return {
    ...old,
    objects: cluster.chunks.bucket,
    atMs,
    keys: { ...keys, intruder },
    people: [ann.id, bob.id],
    clickSeries: series,
  };
}

type Changed = Awaited<ReturnType<typeof changedCluster>>;

function listsOf({ keys }: Changed) {
  const items = {
    keys: [`${keys.revoked} (revoked) is revoked`, `${keys.gone} (gone) is revoked`].toSorted(),
    people: ['ann is disabled', 'bob is deactivated'],
    teams: ['news lacks a'],
    reports: ['limited is limited to old.example', 'revoked is revoked'],
    sessions: [expect.stringMatching(/ of leaves$/)],
    bans: ['host late.test'],
    blocks: ['phish', 'trashed'],
    codes: ['menu'],
    passwords: ['secret'],
    visits: ['once'],
    purges: ['purged'],
  };
  return Object.fromEntries(Object.entries(items).map(([kind, list]) => [kind, { count: list.length, items: list }]));
}

async function expectWithdrawn(
  restored: Started,
  { keys, people, clickSeries: series }: Changed,
  isFinal = true,
): Promise<void> {
  const { links, run, records, cluster } = restored;
  expect(await restored.link('phish')).toMatchObject({ disabled: true, block: 1 });
  expect(await restored.link('secret')).toMatchObject({ url: `${url}second`, passwordHash });
  expect((await run(links.history('secret', linearizable))).length).toBe(3);
  for (const code of ['edited', 'deleted']) expect(await restored.link(code)).toMatchObject({ url, disabled: false });
  expect(await restored.visit('once')).toBe('expired');
  await expect(run(links.restore('trashed', timeout))).rejects.toThrow('blocked');
  await expect(run(links.restore('purged', timeout))).rejects.toMatchObject({ kind: 'gone' });
  expect(await restored.link('purged')).toMatchObject({ kind: 'gone' });
  const query = { limit: 100, actor: undefined, types: undefined, sinceMs: 0 };
  const urls = (await run(restored.events.list(query, timeout))).events.map((event) => event.url);
  expect([urls.includes(url), urls.includes(purgedUrl)]).toEqual([true, false]);
  expect((await run(records('seriesHead').get(series, linearizable)))?.value.length).toBe(erasedHead.length);
  expect((await run(records('clickRow').list({ limit: 10 }, linearizable))).records).toEqual([]);
  expect(await run(records('linkPurge').get('purged', linearizable))).toBeDefined();
  await expect(restored.create('menu')).rejects.toMatchObject({ kind: 'conflict' });
  expect(await run(links.restore('menu', timeout))).toMatchObject({ url: `${url}menu` });
  expect([await restored.visit('menu'), await restored.visit('menu')]).toEqual(['admitted', 'expired']);

  expect((await restored.key(keys.kept))?.revokedAtMs).toBeUndefined();
  expect((await restored.key(keys.revoked))?.revokedAtMs).toBeDefined();
  expect([await restored.key(keys.gone), await restored.key(keys.intruder)]).toEqual([undefined, undefined]);
  expect(await run(Promise.all(people.map(async (id) => restored.users.find(id, linearizable))))).toMatchObject([
    { disabled: true, isDeactivated: false },
    { disabled: false, isDeactivated: true },
  ]);
  expect((await run(restored.teams.find('news', linearizable)))?.members).toEqual(['b']);
  expect([await restored.sessionCount('stays'), await restored.sessionCount('leaves')]).toEqual([isFinal ? 1 : 0, 0]);
  const reports = (await run(records('sharedReport').list({ limit: 10 }, linearizable))).records;
  expect(reports).toMatchObject([{ id: 'limited', value: limitedReport }]);
  expect(cluster.map).toMatchObject({ bans: [{ value: 'late.test' }], retiredHosts: [{ host: 'new.example' }] });
}

describe.each([false, true])('what a newer state has withdrawn, with rows in chunks: %s', (isCold) => {
  it('stays withdrawn after the restore of a backup, as the dry run says (M-I23)', async () => {
    const old = await changedCluster(isCold);
    const options = { backup: 'first', takeOver: true };
    const defaults = { cluster: undefined, again: false, resumes: false, skipDamaged: false, nodes: [] };
    const preview = await previewRestore(contextOf(old, old.backups, old.objects), { ...defaults, ...options });
    const restored = await restore(old, old.backups, old.objects, options);
    const withdrawn = { comparedUntilMs: expect.any(Number), lists: listsOf(old) };
    const undone = { hosts: [{ host: 'new.example', domain: 'old.example' }], pausedWebhooks: ['active'] };
    for (const summary of [preview, restored.report]) {
      expect(summary.withdrawn).toEqual(withdrawn);
      expect(summary).toMatchObject({ undone, links: 5 });
    }
    // The written rows must also be valid in a chunk, and after a split.
    await restored.cluster.upload();
    await restored.cluster.complete(splitAt(1, 'p'));
    await expectWithdrawn(restored, old);
  });
});

it('it also stays withdrawn in a copy of an earlier time, and if only a later backup has it (M-I23)', async () => {
  const old = await changedCluster(false);
  await expectWithdrawn(await restore(old, old.objects, new MemoryBucket(), { copy: true, atMs: old.atMs }), old);
  await old.backUp('second');
  await expectWithdrawn(await restore(old, old.backups, new MemoryBucket(), { backup: 'first' }), old, false);
});

/** Returns the first node's volume as a crash would leave it. */
function volumeOf({ cluster }: Started): Partial<RestoreContext> {
  const reader = new FakeDisk(defined(cluster.chunks.cluster.platters[0], 'a disk').fork());
  const scratch = restoreContext(new MemoryBucket(), 0).from;
  return { oldVolume: { reader, openScratch: async () => scratch } };
}

it('it stays withdrawn if only the replaced volume has it (M-I23)', async () => {
  const old = await changedCluster(false);
  await expectWithdrawn(
    await restore(old, old.backups, new MemoryBucket(), { backup: 'first', places: volumeOf(old) }),
    old,
  );
});

it.each([1, 3])('a restore of the latest state is compared with the volume of one of %i nodes', async (nodes) => {
  const old = await start({ nodes });
  await old.cluster.complete(splitAt(1, 'm'));
  const keys = [await old.newKey('kept'), await old.newKey('gone')] as const;
  for (const code of ['a', 'z']) await old.create(code);
  await old.signIn('stays');
  await old.settle();
  const behind = copyOf(old.cluster.chunks.bucket);
  await old.run(old.apiKeys.delete(keys[1], timeout));
  await old.settle();
  const restored = await restore(old, behind, behind, { takeOver: true, places: volumeOf(old) });
  expect(restored.report.withdrawn?.knownUntilMs).toEqual(nodes === 1 ? undefined : expect.any(Number));
  expect([(await restored.key(keys[0]))?.name, await restored.key(keys[1])]).toEqual(['kept', undefined]);
  expect(await restored.sessionCount('stays'), 'other nodes may have had later writes').toBe(nodes === 1 ? 1 : 0);
});

it('a volume that is behind the restored state, or has other data, withdraws nothing', async () => {
  const old = await start();
  await old.settle();
  const volumes = [volumeOf(old), volumeOf(await start({ seed: 77 }))];
  const key = await old.newKey('later');
  await old.settle();
  for (const places of volumes) {
    const objects = copyOf(old.cluster.chunks.bucket);
    const restored = await restore(old, objects, objects, { takeOver: true, places });
    expect([(await restored.key(key))?.name, restored.report.withdrawn?.comparedUntilMs]).toEqual(['later', undefined]);
  }
});

it('a backup is compared with the object store that it came from, which may be gone (M-I23)', async () => {
  const old = await changedCluster(false);
  const restoreWith = async (openOther: RestoreContext['openOther']) =>
    restore(old, old.backups, new MemoryBucket(), { backup: 'first', places: { openOther } });
  const stores = new Map([['s3://objects', restoreContext(old.objects, 0).from]]);
  await expectWithdrawn(await restoreWith(async (name) => stores.get(name)), old);
  const empty = await restoreWith(async () => restoreContext(new MemoryBucket(), 0).from);
  expect([empty.report.problems, await empty.sessionCount('stays')]).toEqual([[], 0]);
  const gone = await restoreWith(async () => Promise.reject(new ObjectStoreError('denied', 'no such bucket')));
  expect(gone.report.problems).toEqual([expect.stringMatching(/s3:..objects cannot be read.*no such bucket/)]);
});

it('an exact restore revives everything, and any other without a final state ends all sessions', async () => {
  const old = await changedCluster(false);
  const blind = await restore(old, old.backups, new MemoryBucket(), { backup: 'first' });
  expect(blind.report.withdrawn).toEqual({ lists: { sessions: { count: 2, items: expect.any(Array) } } });
  expect(await blind.sessionCount('stays')).toBe(0);
  const latest = await restore(old, old.objects, new MemoryBucket(), { copy: true });
  expect([await latest.sessionCount('stays'), await latest.sessionCount('leaves')]).toEqual([1, 0]);

  const exact = await restore(old, old.backups, old.objects, { backup: 'first', takeOver: true, exact: true });
  expect(exact.report).toMatchObject({ withdrawn: undefined, links: 6 });
  expect((await exact.key(old.keys.revoked))?.revokedAtMs).toBeUndefined();
  expect([await exact.sessionCount('leaves'), await exact.visit('once')]).toEqual([1, 'admitted']);
  expect(await exact.link('purged')).toMatchObject({ url: purgedUrl });
  expect(await exact.create('menu')).toMatchObject({ url });
});

it.each(['/checkpoint-rows/', '/chunks/'])(
  'a restore stops if the newer %s are lost, and changes nothing',
  async (part) => {
    const old = await changedCluster(part === '/chunks/');
    const { objects, backups, keys } = old;
    for (const name of namesIn(objects, part)) objects.delete(name);
    const before = namesIn(objects);
    const options = { backup: 'first', takeOver: true };
    await expect(restore(old, backups, objects, options)).rejects.toThrow(/newer state .* is damaged.*--exact/);
    expect(namesIn(objects)).toEqual(before);
    expect(
      (await restore(old, backups, copyOf(objects), { ...options, exact: true })).report.withdrawn,
    ).toBeUndefined();
    const partial = await restore(old, backups, objects, { ...options, skipDamaged: true });
    expect(partial.report.withdrawn?.comparedUntilMs).toBeUndefined();
    expect(partial.cluster.map).toMatchObject({
      bans: [{ value: 'late.test' }],
      retiredHosts: [{ host: 'new.example' }],
    });
    expect([await partial.sessionCount('stays'), (await partial.key(keys.kept))?.name]).toEqual([0, 'kept']);
  },
);

it('only the last state of a history counts, so a block that was lifted again does not return', async () => {
  const old = await start();
  await old.create('a');
  await old.backUp('first');
  await old.run(old.links.setBlocked('a', true, timeout));
  await old.backUp('second');
  await old.run(old.links.setBlocked('a', false, timeout));
  await old.settle();
  const { report } = await restore(old, old.backups, old.cluster.chunks.bucket, { backup: 'first', takeOver: true });
  expect(report.withdrawn?.lists).toEqual({});
});

/** A rehearsal revokes a key, and leaves a backup in the store of production. */
async function rehearsed() {
  const old = await start();
  const key = await old.newKey('key');
  await old.signIn('leaves');
  await old.backUp('first');
  const backups = { bucket: old.backups, policy: backupPolicy };
  const rehearsal = await restore(old, old.backups, new MemoryBucket(), { backup: 'first', exact: true }, { backups });
  await rehearsal.run(rehearsal.apiKeys.revoke(key, timeout));
  await rehearsal.backUp('rehearsal');
  return { old, key, rehearsal };
}

async function keep({ backups, cluster, settle }: Started): Promise<void> {
  const count = namesIn(backups, 'backups/').length;
  await settle(60_000);
  await during(cluster.chunks, cluster.node.backups.keepHistory({ skipDamaged: false, discardChanges: true }, timeout));
  await cluster.chunks.until('the backup', () => namesIn(backups, 'backups/').length > count);
}

it.each([
  { backup: 'latest', isLost: false },
  { backup: 'latest', isLost: true },
  { backup: undefined, isLost: true },
])('a discarded rehearsal is not a newer state (backup: $backup, lost: $isLost)', async ({ backup, isLost }) => {
  const { old, rehearsal } = await rehearsed();
  const { backups } = old;
  await keep(old);
  if (isLost) for (const name of namesIn(backups, `${rehearsal.report.clusterId}/`)) backups.delete(name);
  const objects = copyOf(old.cluster.chunks.bucket);
  const context = contextOf(old, backup === undefined ? objects : backups, new MemoryBucket());
  const backupStore = restoreContext(backups, 0).from;
  const { report } = await restoreInMemory({ ...context, backups: backupStore }, 1, { backup, copy: true });
  expect(report.withdrawn).toEqual({ lists: { sessions: { count: 1, items: expect.any(Array) } } });
});

it('the clusters that were restored from each other are discarded together', async () => {
  const old = await start();
  const objects = old.cluster.chunks.bucket;
  await old.backUp('first');
  await old.settle();
  const first = await restore(old, objects, objects, { takeOver: true });
  await first.create('a');
  await first.settle();
  await (await restore(first, objects, objects, { takeOver: true })).settle();
  await keep(old);
  await old.settle();
  for (const name of namesIn(objects, `${first.report.clusterId}/checkpoint-rows/`)) objects.delete(name);
  const restored = await restore(old, objects, objects, { takeOver: true });
  expect(await restored.create('a')).toMatchObject({ url });
});

it.each([false, true])('a rehearsal cannot show which sessions are valid (still running: %s)', async (isRunning) => {
  const { old, key, rehearsal } = await rehearsed();
  await old.settle(60_000);
  await old.create('later');
  await old.backUp('second');
  if (isRunning) {
    await rehearsal.settle(600_000);
    await rehearsal.backUp('third');
  }
  const restored = await restore(old, old.backups, new MemoryBucket(), { backup: 'second' });
  expect([restored.report.withdrawn?.comparedUntilMs, await restored.sessionCount('leaves')]).toEqual([undefined, 0]);
  expect((await restored.key(key))?.revokedAtMs).toBeDefined();
});

describe('only a final state confirms a session (M-I24)', () => {
  async function signedIn() {
    const old = await start();
    await old.signIn('ann');
    await old.backUp('monday');
    const earlier = copyOf(old.cluster.chunks.bucket);
    await old.create('a');
    await old.backUp('tuesday');
    await old.stop();
    const sessionsAfter = async (from: MemoryBucket, to: MemoryBucket, options: Partial<RestoreOptions>) =>
      (await restore(old, from, to, { takeOver: true, again: true, ...options })).sessionCount('ann');
    return { ...old, objects: old.cluster.chunks.bucket, earlier, sessionsAfter };
  }

  it.each(['monday', 'tuesday'])('which is in the object store, and not in a backup (restoring %s)', async (backup) => {
    const { backups, objects, earlier, sessionsAfter } = await signedIn();
    expect(await sessionsAfter(backups, new MemoryBucket(), { backup })).toBe(0);
    expect(await sessionsAfter(backups, earlier, { backup }), 'the object store is behind a backup').toBe(0);
    expect(await sessionsAfter(backups, objects, { backup })).toBe(1);
  });

  it.each([1, 3])('which the object store of %i nodes has only after all have stopped cleanly', async (nodes) => {
    const old = await start({ nodes });
    const { bucket } = old.cluster.chunks;
    await old.signIn('ann');
    await old.backUp('monday');
    const atMs = await old.settle();
    const sessionsAfter = async (options: Partial<RestoreOptions>) => {
      const objects = copyOf(bucket);
      const from = options.backup === undefined ? objects : old.backups;
      return (await restore(old, from, objects, { takeOver: true, ...options })).sessionCount('ann');
    };
    await old.stop(nodes - 1);
    expect([await sessionsAfter({ backup: 'monday' }), await sessionsAfter({ atMs })]).toEqual([0, 0]);
    await old.stop();
    expect([await sessionsAfter({ backup: 'monday' }), await sessionsAfter({ atMs })]).toEqual([1, 1]);
    const restarted = await start({
      nodes,
      bucket,
      platters: old.cluster.chunks.cluster.platters.map((platter) => platter.fork()),
    });
    await restarted.settle();
    expect(await sessionsAfter({ backup: 'monday' })).toBe(0);
  });

  it('which a rehearsal without a backup of its own cannot replace', async () => {
    const old = await signedIn();
    const objects = new MemoryBucket();
    await (await restore(old, old.backups, objects, { backup: 'tuesday', exact: true })).settle();
    expect(await old.sessionsAfter(old.backups, objects, { backup: 'tuesday' })).toBe(0);
  });

  it('and that of each successor is needed too', async () => {
    const old = await signedIn();
    const atMs = await old.settle();
    const elsewhere = { ...contextOf(old, old.objects, new MemoryBucket()), toUrl: 's3://elsewhere' };
    await restoreInMemory(elsewhere, 1, { atMs, takeOver: true });
    expect(await old.sessionsAfter(old.objects, old.objects, { atMs })).toBe(0);
  });
});

it.each(['other data', 'a kept copy'])('a successor is not discarded by %s', async (rival) => {
  const { old, key, rehearsal: successor } = await rehearsed();
  const backups = { bucket: old.backups, policy: backupPolicy };
  await successor.settle();
  if (rival === 'other data') {
    const other = await start({ seed: 77 });
    await other.backUp('other');
    const options = { backup: 'other', takeOver: true, replacedNode: successor.cluster.map.nodes[0]?.id };
    await (
      await restore(successor, other.backups, successor.cluster.chunks.bucket, options, { backups })
    ).backUp('new');
  } else {
    const objects = new MemoryBucket();
    const copy = await restore(successor, old.backups, objects, { backup: 'rehearsal', copy: true }, { backups });
    await copy.settle();
    await restore(copy, objects, objects, { takeOver: true });
    await keep(copy);
  }
  const restored = await restore(successor, old.backups, new MemoryBucket(), { backup: 'first' });
  expect((await restored.key(key))?.revokedAtMs).toBeDefined();
});

it('a cluster’s own later backup counts, even if another cluster was kept instead', async () => {
  const { old, key, rehearsal } = await rehearsed();
  await old.create('later');
  await old.backUp('second');
  await keep(rehearsal);
  const restored = await restore(old, old.backups, new MemoryBucket(), { backup: 'first' });
  expect((await restored.key(key))?.revokedAtMs).toBeDefined();
  await expect(restored.create('later')).rejects.toMatchObject({ kind: 'conflict' });
});

it('the migration does not undo the demotion of someone whom the backup knows only from a key', async () => {
  const old = await start();
  const addresses = ['Ann@example.com', 'bob@example.com'];
  for (const address of addresses) await old.newKey(address);
  await old.backUp('first');
  await old.run(migrateKeys(old, () => timeout));
  const ids = addresses.map((address) => old.users.idOfAddress(address.toLowerCase()));
  const ann = defined(await old.run(old.users.find(defined(ids[0], 'an ID'), linearizable)), 'the holder');
  await old.run(old.invitations.assign(ann, { name: undefined, role: 'viewer' }, timeout));
  await old.settle();
  const restored = await restore(old, old.backups, old.cluster.chunks.bucket, { backup: 'first', takeOver: true });
  await restored.run(migrateKeys(restored, () => timeout));
  const people = await restored.run(restored.users.findWithTombstones(ids, timeout));
  expect(people.map(({ invited }) => invited?.role)).toEqual(['viewer', 'admin']);
  expect(restored.report.withdrawn?.lists).toEqual({
    people: { count: 1, items: ['ann@example.com has the role viewer'] },
  });
});

it('a restore says that it suspends the invited administrators, if one has since used single sign-on', async () => {
  const old = await start();
  const { users, run } = old;
  await run(users.add(users.newInvited(users.idOfAddress('ann@a.test'), 'ann@a.test', 'Ann', 'admin'), timeout));
  await old.backUp('first');
  await run(users.record({ issuer: userPolicy.issuer, subject: 'bob', name: 'Bob', groups: ['admins'] }, timeout));
  await run(users.deactivations.add(invitedAdmins.externalId, timeout));
  await old.settle();
  const restored = await restore(old, old.backups, old.cluster.chunks.bucket, { backup: 'first', takeOver: true });
  expect(await restored.run(restored.users.deactivations.has(invitedAdmins, timeout))).toBe(true);
  expect(restored.report.withdrawn?.lists.people?.items).toEqual(['invited administrators must use single sign-on']);
});

it('with reusable codes, a block reserves a later one', async () => {
  const old = await start();
  await old.backUp('first');
  await old.create('menu');
  await old.settle();
  const options = { backup: 'first', takeOver: true, policy: { reuseDeadCodes: true } };
  const restored = await restore(old, old.backups, old.cluster.chunks.bucket, options);
  await expect(restored.create('menu')).rejects.toMatchObject({ kind: 'conflict' });
  await restored.run(restored.links.setBlocked('menu', false, timeout));
  expect(await restored.run(restored.links.restore('menu', timeout))).toMatchObject({ url, disabled: false });
});

it('a purge that is carried over also erases the record of the external ID, in any shard', async () => {
  const old = await start();
  await old.cluster.complete(splitAt(1, 'm'));
  const codes = ['a1', 'a2', 'a3', 'z1', 'z2', 'z3'];
  for (const code of [...codes, 'kept']) await old.run(old.links.create({ code, url, externalId: code }, timeout));
  await old.backUp('first');
  for (const code of codes) await old.run(old.links.purge(code, timeout));
  await old.settle();
  const restored = await restore(old, old.backups, old.cluster.chunks.bucket, { backup: 'first', takeOver: true });
  const { records } = await restored.run(restored.records('externalId').list({ limit: 10 }, linearizable));
  expect(records).toMatchObject([{ value: expect.stringContaining('"kept"') }]);
});

it('a link from after a raise of the feature level can be taken from the trash', async () => {
  const old = await start();
  await old.backUp('first');
  const store = restoreContext(old.backups, 0).from;
  const first = await readBackupManifest(store, 'first');
  if (first instanceof Error) throw first;
  await putDocument(store, backupManifestName('old'), { ...first, map: { ...first.map, level: newestLevel - 1 } });
  await old.create('flyer');
  await old.settle();
  const options = { backup: 'old', takeOver: true };
  for (const exact of [true, false]) {
    const context = contextOf(old, old.backups, copyOf(old.cluster.chunks.bucket));
    const { report } = await restoreInMemory(context, 1, { ...options, exact });
    expect((await readMap(context.to, report.clusterId))?.level).toBe(exact ? newestLevel - 1 : newestLevel);
  }
  const restored = await restore(old, old.backups, old.cluster.chunks.bucket, options);
  expect(await restored.run(restored.links.restore('flyer', timeout))).toMatchObject({ url });
});

it('a restore rolls back addresses, but no sign-in at one continues its person until it is confirmed', async () => {
  const old = await start();
  const { users, invitations, run } = old;
  const invite = async (email: string) =>
    run(users.add(users.newInvited(users.idOfAddress(email), email, 'Name', 'admin'), timeout));
  const idAfterSignIn = async (cluster: Started, email: string): Promise<string> => {
    const profile = { issuer: userPolicy.issuer, subject: email, name: email, groups: ['members'] };
    return (await cluster.run(signIn(cluster, { ...profile, email, verifiedAddress: email }, Infinity))).user.id;
  };
  const [leaver, renamed, hijacked] = [
    await invite('ann@a.test'),
    await invite('bob@a.test'),
    await invite('cy@a.test'),
  ];
  await old.backUp('first');
  await run(invitations.assign(leaver, { email: 'former-ann@a.test' }, timeout));
  await run(invitations.assign(renamed, { email: 'typo@a.test' }, timeout));
  await run(invitations.assign(hijacked, { email: 'intruder@a.test' }, timeout));
  expect(await idAfterSignIn(old, 'intruder@a.test')).toBe(hijacked.id);
  await old.settle();

  const restored = await restore(old, old.backups, old.cluster.chunks.bucket, { backup: 'first', takeOver: true });
  expect(await restored.run(restored.users.find(leaver.id, linearizable))).toMatchObject({ email: 'ann@a.test' });
  expect(restored.report.withdrawn?.lists.people?.items.toSorted()).toEqual([
    'ann@a.test has this former address again, which is not confirmed',
    'bob@a.test has this former address again, which is not confirmed',
    'cy@a.test is disabled',
  ]);
  expect(await idAfterSignIn(restored, 'ann@a.test')).not.toBe(leaver.id);
  expect(await idAfterSignIn(restored, 'intruder@a.test')).not.toBe(hijacked.id);
  await restored.run(restored.invitations.assign(renamed, { email: 'bob@a.test' }, timeout));
  expect(await idAfterSignIn(restored, 'bob@a.test')).toBe(renamed.id);
});
