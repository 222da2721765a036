// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { newChangeService } from '../../data/transactions/transactions.ts';
import { listRecords } from '../../records/records.ts';
import { areAliasesRecorded } from '../../records/scan-progress.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import { createAtLevel } from '../../testing/recorded-links.ts';
import { newImportLinks } from '../import-export/import-links.ts';
import { newLinksService } from '../links.ts';
import { recordAliases } from './alias-records.ts';
import { AliasScan } from './alias-scan.ts';

const url = 'https://example.com/';
const alias = 'alias-of:menu';
const call = { deadlineMs: Infinity };
const linearizable = { ...call, consistency: 'linearizable' } as const;
const named = (codes: string) => [`this also affects the aliases of menu: ${codes}`];

/** `menu` is in the second shard. */
async function start(settings: Partial<FakeShards> = {}) {
  const shards = Object.assign(new FakeShards(['k', 'p']), settings);
  const dependencies = fakeDependencies(shards);
  const policy = { destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() }, codeLength: 8 };
  const links = newLinksService(dependencies, policy);
  for (const code of ['menu', 'other']) await links.create({ code, url }, call);
  const timers = { after: () => () => {} };
  return {
    shards,
    dependencies,
    links,
    changes: newChangeService(dependencies, policy),
    importLinks: newImportLinks({ ...dependencies, policy }),
    newScan: (pagesPerRound?: number) =>
      new AliasScan({ ...dependencies, timers, onError: () => expect.unreachable() }, pagesPerRound),
    warnings: async () => links.aliasWarnings('menu', call),
    records: async () => (await listRecords(dependencies, 'linkAlias', { limit: 100 }, linearizable)).length,
  };
}
type Fixture = Awaited<ReturnType<typeof start>>;

/** Each starts with the ordinary link `plain`, which was an alias without a record. */
const ways: Record<string, (fixture: Fixture) => Promise<unknown>> = {
  'a create': async ({ links }) => links.create({ code: 'a', url: alias }, call),
  'a create with a generated code': async ({ links }) => links.create({ url: alias }, call),
  'a create with a key': async ({ links }) => links.create({ url: alias }, { ...call, idempotencyKey: 'key' }),
  'a create with reuse': async ({ links }) => links.create({ url: alias, reuse: true }, call),
  'a batch': async ({ links }) => links.createBatch([{ url }, { url: alias }, { url }], call),
  'an update': async ({ links }) => links.update('plain', { url: alias }, call),
  'a restore': async ({ links }) => links.restore('plain', call),
  'an import': async ({ importLinks }) => importLinks([{ code: 'a', url: alias }], call),
  'an import that updates': async ({ importLinks }) =>
    importLinks([{ code: 'plain', url: alias }], { ...call, onConflict: 'update', keepEdits: false }),
  'a transaction that creates': async ({ changes }) =>
    changes.change([{ type: 'createLink', link: { code: 'a', url: alias } }], call),
  'a transaction that updates': async ({ changes }) =>
    changes.change([{ type: 'updateLink', code: 'plain', changes: { url: alias } }], call),
};

test.for(Object.entries(ways))('%s names its alias, even if the node fails after any write', async ([, way]) => {
  for (let allowed = 0, hasFailed = true; hasFailed; allowed++) {
    const fixture = await start();
    const { shards, links } = fixture;
    await createAtLevel(shards, 10, { code: 'plain', url: alias });
    await links.update('plain', { url }, call);
    const write = shards.write.bind(shards);
    let writes = 0;
    const spy = vi.spyOn(shards, 'write').mockImplementation(async (...args) => {
      if (writes++ >= allowed) throw new ServiceError('unavailable', 'the node has stopped');
      return write(...args);
    });
    await way(fixture).catch(() => {});
    spy.mockRestore();
    hasFailed = writes > allowed;
    const all = await links.list({ creatorId: 'anonymous', limit: 100 }, linearizable);
    const codes = all.links.filter((link) => link.url === alias).map(({ code }) => code);
    if (!hasFailed) expect(codes).toHaveLength(1);
    expect(await fixture.warnings()).toEqual(codes.flatMap(named));
  }
});

test('a link without aliases needs one read of its own shard, and gets no warning', async () => {
  const { shards, links, warnings } = await start();
  await links.create({ code: 'menu2', url }, call);
  for (const code of ['a', 'b']) await links.create({ code, url: 'alias-of:menu2' }, call);
  shards.calls.length = 0;
  expect(await warnings()).toEqual([]);
  expect(shards.calls).toMatchObject([{ type: 'read', shard: 2, count: 1 }]);
});

test('an alias is named only while it leads to the link', async () => {
  const { links, warnings } = await start();
  for (const code of ['moved', 'deleted', 'purged']) await links.create({ code, url: alias }, call);
  await links.update('moved', { url: 'alias-of:other' }, call);
  await links.delete('deleted', call);
  await links.purge('purged', call);
  await expect(links.create({ code: 'other', url: alias }, call)).rejects.toMatchObject({ kind: 'conflict' });
  expect(await warnings()).toEqual([]);
  for (const code of ['moved', 'deleted']) await links.restore(code, call);
  expect(await warnings()).toEqual(named('deleted, moved'));
});

test('a retry returns the same generated alias', async () => {
  const { links, warnings } = await start();
  const create = async () => (await links.create({ url: alias }, { ...call, idempotencyKey: 'key' })).code;
  const code = await create();
  expect(await create()).toBe(code);
  expect(await warnings()).toEqual(named(code));
});

test('if no code is free, a generated alias is rejected, and does not take the code of a deleted link', async () => {
  const { shards, dependencies, links } = await start();
  const map = currentMap(shards);
  vi.spyOn(shards, 'map').mockReturnValue({ ...map, policy: { ...map.policy, reuseDeadCodes: true } });
  // Each draw returns the first code of its shard.
  const bytes = dependencies.random.bytes.bind(dependencies.random);
  vi.spyOn(dependencies.random, 'bytes').mockImplementation((n) => (n === 7 ? new Uint8Array(n) : bytes(n)));
  for (const code of ['00000000', 'k0000000', 'p0000000']) {
    await links.create({ code, url }, call);
    await links.delete(code, call);
  }
  await expect(links.create({ url: alias }, call)).rejects.toMatchObject({ kind: 'invalid' });
});

test('a dry run, and a member who may not give the link an alias, record nothing', async () => {
  const { links, importLinks, records } = await start();
  const member = { ...call, ifCreator: 'ann', actor: { name: 'ann', owner: 'ann', writeOwner: 'ann' } };
  await importLinks([{ code: 'a', url: alias }], { ...call, dryRun: true });
  await expect(links.create({ code: 'a', url: alias }, member)).rejects.toMatchObject({ kind: 'forbidden' });
  await expect(links.update('missing', { url: alias }, member)).rejects.toMatchObject({ kind: 'notFound' });
  expect(await records()).toBe(0);
});

test('an update is recorded if its link is unblocked between the check and the write', async () => {
  const { shards, links, warnings } = await start();
  await links.setBlocked('other', true, call);
  const write = shards.write.bind(shards);
  vi.spyOn(shards, 'write').mockImplementation(async (shard, commands, options) => {
    if (commands[0]?.type === 'updateLink') await links.setBlocked('other', false, call);
    return write(shard, commands, options);
  });
  await links.update('other', { url: alias }, call);
  expect(await warnings()).toEqual(named('other'));
});

test('a warning says if the shard of an alias is unavailable', async () => {
  const { shards, links, warnings } = await start();
  await links.create({ code: 'a', url: alias }, call);
  shards.failures.set(1, new ServiceError('unavailable', 'no quorum'));
  expect(await warnings()).toEqual([expect.stringContaining('could not all be listed: no quorum')]);
});

test('a lookup counts many aliases, and says if it stops at its limit', { tags: ['integration'] }, async () => {
  const { links, dependencies, warnings } = await start();
  const many = (length: number, prefix: string) => Array.from({ length }, (_, i) => ({ code: prefix + i, url: alias }));
  await links.createBatch(many(1000, 'a'), call);
  expect(await warnings()).toEqual([expect.stringMatching(/: a0, a1, .* and 980 more$/)]);
  await recordAliases(dependencies, many(9001, 'former'), call);
  expect(await warnings()).toEqual([expect.stringContaining('980 more'), expect.stringContaining('more than 10000')]);
});

test('after an upgrade, a scan records the existing aliases, and warnings say so until then', async () => {
  const { shards, links, newScan, warnings, records } = await start({ aliasRecordRebuilds: undefined });
  for (const code of ['a', 'z', 'deleted']) await createAtLevel(shards, 10, { code, url: alias });
  const expiry = { expiresAtMs: shards.nowMs + 100, attributes: { expiredUrl: url } };
  await createAtLevel(shards, 10, { code: 'fallback', url: alias, ...expiry });
  await links.delete('deleted', call);
  shards.nowMs += 100;
  const scan = newScan();
  expect(await warnings()).toEqual([expect.stringContaining('still looking for the aliases')]);
  await scan.round();
  expect(await warnings()).toEqual(named('a, fallback, z'));
  expect(await records()).toBe(5);

  // A node that has not yet learned of the level writes no record.
  await createAtLevel(shards, 10, { code: 'late', url: alias });
  shards.nowMs += 60_000;
  await scan.round();
  expect(await warnings()).toEqual(named('a, fallback, late, z'));

  shards.nowMs += 3_600_000;
  shards.calls.length = 0;
  for (const one of [scan, newScan()]) for (let i = 0; i < 3; i++) await one.round();
  expect(shards.calls).toMatchObject([{ type: 'read' }, { type: 'read' }]);
});

/** A page examines 5,000 links of one shard. */
async function exceedOnePage(links: ReturnType<typeof newLinksService>): Promise<void> {
  for (let batch = 0; batch < 6; batch++) {
    const thousand = Array.from({ length: 1000 }, (_, i) => ({ url, code: `link-${batch}-${i}` }));
    await links.createBatch(thousand, call);
  }
}

test('another leader continues the scan', { tags: ['integration'] }, async () => {
  const { shards, links, newScan, warnings } = await start({ aliasRecordRebuilds: undefined });
  await exceedOnePage(links);
  await createAtLevel(shards, 10, { code: 'zzzzzzzzz', url: alias });
  await newScan(1).round();
  expect(await warnings()).toEqual([expect.stringContaining('still looking')]);
  await newScan(1).round();
  expect(await warnings()).toEqual(named('zzzzzzzzz'));
});

test('a former leader does not undo the end of the scan', { tags: ['integration'] }, async () => {
  const { shards, links, dependencies, newScan } = await start({ aliasRecordRebuilds: undefined });
  await exceedOnePage(links);
  const [reached, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const write = shards.write.bind(shards);
  vi.spyOn(shards, 'write').mockImplementationOnce(async (...args) => {
    reached.resolve();
    await resumed.promise;
    return write(...args);
  });
  const late = newScan(1).round();
  await reached.promise;
  const leader = newScan(1);
  for (let i = 0; i < 2; i++) await leader.round();
  resumed.resolve();
  await late;
  expect(await areAliasesRecorded(dependencies, call)).toBe(true);
});

test('a new cluster does not scan, but a restored one does, because its shards may differ in age', async () => {
  const { shards, links, newScan, warnings } = await start();
  await createAtLevel(shards, 10, { code: 'a', url: alias });
  shards.calls.length = 0;
  await newScan().round();
  expect(shards.calls).toEqual([]);
  for (const count of [1, 2]) {
    shards.rebuilt = { origin: 'first', count };
    expect((await warnings()).at(-1)).toContain('still looking for the aliases');
    if (count === 2) await expect(links.update('menu', { url: 'alias-of:other' }, call)).rejects.toThrow('has aliases');
    await newScan().round();
    expect(await warnings()).toEqual(named('a'));
  }

  // This cluster was formed with alias records, so nothing is scanned again.
  shards.nowMs += 60_000;
  shards.calls.length = 0;
  await newScan().round();
  expect(shards.calls).toMatchObject([{ type: 'read' }]);
});
