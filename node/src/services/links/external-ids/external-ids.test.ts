// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { compareBytes, keyAfter } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import fc from 'fast-check';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { eventSuffix } from '../../../core/statemachine/rows/event-row.ts';
import { recordIdOf } from '../../../core/statemachine/rows/record-row.ts';
import { newChangeService } from '../../data/transactions/transactions.ts';
import { changeRecords } from '../../records/record-batches.ts';
import { listRecords } from '../../records/records.ts';
import { currentMap, shardOfCode } from '../../shared/find-shard.ts';
import { linkSeries } from '../../shared/link-series.ts';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import { memorySearch } from '../../testing/memory-search.ts';
import { AliasScan } from '../aliases/alias-scan.ts';
import type { NewLink } from '../fields/link-fields.ts';
import { newImportLinks } from '../import-export/import-links.ts';
import type { ImportOptions } from '../import-export/import-plan.ts';
import type { ImportedLink } from '../import-export/imported-link.ts';
import { newLinksService } from '../links.ts';
import type { LinksService } from '../links.ts';
import type { FinderDependencies } from '../reuse/link-finder.ts';

const url = 'https://example.org/';
const externalId = '0035g00000AbCdE';
const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const policy = { codeLength: 8, destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() } };
const app = { name: 'App', creatorId: 'app', owner: 'app', writeOwner: 'app', isApplication: true };
const conflict = { kind: 'conflict', field: 'externalId' };
let shards: FakeShards;
let dependencies: FinderDependencies;
let links: LinksService;

function start(): void {
  shards = new FakeShards(['9', 'i', 'r']);
  const base = fakeDependencies(shards);
  dependencies = { ...base, clock: { ...base.clock, nowMs: () => shards.nowMs, monotonicMs: () => 0 } };
  links = newNode();
}
beforeEach(start);

const newNode = (): LinksService => newLinksService(dependencies, policy);
const create = async (fields: Partial<NewLink> = {}, node = links) =>
  node.create({ url, externalId, creatorId: 'app', ...fields }, options);
const find = async (id = externalId, creatorId = 'app') =>
  (await links.find({ externalId: id, creatorId }, options)).link.code;
const codesOf = async (creatorId = 'app') =>
  (await links.list({ creatorId, limit: 1000 }, options)).links.map(({ code }) => code);
const importRows = async (rows: readonly ImportedLink[], more: Partial<ImportOptions> = {}) =>
  newImportLinks({ ...dependencies, policy })(rows, { ...options, defaultCreatorId: 'app', ...more });

/** Makes the nth write fail, either before or after it is applied. */
function failWrite(nth: number, isApplied: boolean): Disposable {
  const write = shards.write.bind(shards);
  let count = 0;
  return vi.spyOn(shards, 'write').mockImplementation(async (...call) => {
    if (++count !== nth) return write(...call);
    if (isApplied) await write(...call);
    throw new ServiceError('timeout', 'the node was killed');
  });
}

describe('a create', () => {
  test('returns the first link on any node, and distinguishes owners and letter case', async () => {
    const first = await create({ title: 'First' });
    expect(await create({ title: 'Second', reuse: true }, newNode())).toEqual({ ...first, reused: true });
    const others = [await create({ creatorId: 'bob' }), await create({ externalId: externalId.toLowerCase() })];
    expect([await find(), await find(externalId, 'bob'), await find(externalId.toLowerCase())]).toEqual(
      [first, ...others].map(({ code }) => code),
    );
    expect(new Set([first, ...others].map(({ code }) => code)).size).toBe(3);
  });

  test.each([undefined, 'custom'])('makes one link for concurrent requests with the code %s', async (code) => {
    const results = await Promise.all(Array.from({ length: 8 }, async () => create({ code }, newNode())));
    expect(results.filter(({ reused }) => reused !== true)).toHaveLength(1);
    expect(await codesOf()).toEqual([...new Set(results.map((link) => link.code))]);
  });

  test('makes one link for each ID of a batch', async () => {
    const rows = Array.from({ length: 300 }, (_, i) => ({ url, creatorId: 'app', externalId: `id-${i % 100}` }));
    const codes = (await links.createBatch(rows, options)).map((one) => one.ok && one.link.code);
    expect(codes.slice(100)).toEqual([...codes.slice(0, 100), ...codes.slice(0, 100)]);
    expect((await codesOf()).toSorted()).toEqual(codes.slice(0, 100).map(String).toSorted());
  });

  test('draws a code that depends on neither the ID nor the idempotency key', async () => {
    const codes = new Set<string>();
    for (let i = 0; i < 20; i++) {
      const { code } = await links.create({ url, externalId }, { ...options, idempotencyKey: externalId });
      codes.add(code);
      await links.purge(code, options);
    }
    expect(codes.size).toBe(20);
    expect(await listRecords(dependencies, 'externalId', { limit: 10 }, options)).toEqual([]);
  });

  test('waits for an interrupted create with another code, and then takes the ID', async () => {
    {
      using _ = failWrite(2, false);
      await expect(create({ code: 'first' })).rejects.toThrow('killed');
    }
    await expect(create()).rejects.toMatchObject({ kind: 'unavailable', retryAfterMs: 1000 });
    shards.nowMs += 30_001;
    expect((await create()).code).toBe(await find());
  });

  test('can use another code at once if its own is taken', async () => {
    await links.create({ url, code: 'taken' }, options);
    await expect(create({ code: 'taken' })).rejects.toThrow('in use');
    expect((await create({ code: 'free' })).code).toBe(await find());
  });

  test('with reuse does not return the link of a record', async () => {
    dependencies = { ...dependencies, search: memorySearch(dependencies) };
    await create();
    expect(await create({ externalId: undefined, reuse: true }, newNode())).not.toHaveProperty('externalId');
  });
});

describe('a change', () => {
  test('of the ID frees the old one, and cannot take that of another link', async () => {
    const { code } = await create();
    const other = await create({ externalId: 'other' });
    await expect(links.update(other.code, { externalId }, options)).rejects.toMatchObject(conflict);
    await links.update(code, { externalId: 'new' }, options);
    await expect(find()).rejects.toMatchObject({ kind: 'notFound' });
    await links.update(other.code, { externalId }, options);
    expect([await find(), await find('new')]).toEqual([other.code, code]);
    await expect(links.restore(code, options)).rejects.toMatchObject(conflict);
  });

  test('to the trash frees the ID, and a restore needs it back', async () => {
    const first = await create();
    await links.delete(first.code, options);
    const second = await create({ url: `${url}other` });
    await expect(links.restore(first.code, options)).rejects.toMatchObject(conflict);
    await links.delete(second.code, options);
    await links.restore(first.code, options);
    expect(await find()).toBe(first.code);
  });

  test('of the owner moves the ID, and cannot duplicate it, even in a merge', async () => {
    const [own, bobs] = [await create(), await create({ creatorId: 'bob' })];
    await expect(links.transfer(bobs.code, 'app', options)).rejects.toMatchObject(conflict);
    await links.transfer(bobs.code, 'eve', options);
    expect(await find(externalId, 'eve')).toBe(bobs.code);
    await expect(find(externalId, 'bob')).rejects.toMatchObject({ kind: 'notFound' });
    await expect(links.transfer(bobs.code, 'app', { ...options, isSamePerson: true })).rejects.toMatchObject(conflict);
    expect(await find()).toBe(own.code);
  });

  test('in a transaction claims the ID', async () => {
    const change = async (code: string) =>
      newChangeService(dependencies, policy).change(
        [{ type: 'createLink', link: { url, code, externalId, creatorId: 'app' } }],
        options,
      );
    await change('a');
    await expect(change('b')).rejects.toMatchObject(conflict);
    expect(await find()).toBe('a');
  });
});

test('concurrent and interrupted writes leave at most one link with an ID, and a lookup finds it', async () => {
  const writes: Record<string, () => Promise<unknown>> = {
    generated: async () => create({}, newNode()),
    short: async () => create({ codeLength: 6 }, newNode()),
    custom: async () => create({ code: 'custom' }, newNode()),
    update: async () => links.update('plain', { externalId }, options),
    transfer: async () => links.transfer('bobs', 'app', options),
    restore: async () => links.restore('deleted', options),
    import: async () => importRows([{ url, externalId }]),
  };
  const names = fc.array(fc.constantFrom(...Object.keys(writes)), { minLength: 2, maxLength: 5 });
  await fc.assert(
    fc.asyncProperty(fc.scheduler(), names, fc.nat(6), fc.boolean(), async (scheduler, chosen, nth, isApplied) => {
      start();
      await create({ code: 'deleted' });
      await links.delete('deleted', options);
      await create({ code: 'plain', externalId: undefined });
      await create({ code: 'bobs', creatorId: 'bob' });
      {
        using _ = failWrite(nth, isApplied);
        const read = shards.read.bind(shards);
        vi.spyOn(shards, 'read').mockImplementation(scheduler.scheduleFunction(read));
        const all = Promise.allSettled(chosen.map(async (name) => writes[name]?.()));
        for (const result of await scheduler.waitFor(all))
          if (result.status === 'rejected') expect(result.reason).toBeInstanceOf(ServiceError);
      }
      vi.restoreAllMocks();
      const holders = async () =>
        (await links.list({ creatorId: 'app', limit: 100 }, options)).links.filter((link) => link.externalId);
      const before = await holders();
      expect(before.length).toBeLessThanOrEqual(1);
      shards.nowMs += 30_001;
      const { code } = await create();
      expect([before[0]?.code ?? code, await find()]).toEqual([code, code]);
      expect(await holders()).toHaveLength(1);
    }),
    { numRuns: 200 },
  );
});

test('after a restore, lookups and claims wait for the scan to record a link whose record is older', async () => {
  const { code } = await create();
  await create({ code: 'plain', externalId: undefined });
  const records = await listRecords(dependencies, 'externalId', { limit: 10 }, options);
  await changeRecords(
    dependencies,
    'externalId',
    records.map(({ id }) => ({ id, value: undefined })),
    options,
  );
  const recorded = await create({ externalId: 'recorded' });
  shards.rebuilt = { origin: 'first', count: 1 };
  expect((await create({ externalId: 'recorded' })).code).toBe(recorded.code);
  for (const write of [
    async () => create(),
    async () => links.update('plain', { externalId }, options),
    async () => importRows([{ url, externalId }]),
  ])
    await expect(write()).rejects.toThrow('still indexing');
  await expect(find()).rejects.toMatchObject({ kind: 'unavailable' });
  await expect(links.purgeMatching({ externalId }, { ...options, actor: app })).rejects.toMatchObject({
    kind: 'unavailable',
  });
  await new AliasScan({
    ...dependencies,
    timers: { after: () => () => {} },
    onError: () => expect.unreachable(),
  }).round();
  expect([await find(), (await create()).code]).toEqual([code, code]);
  await expect(find('other')).rejects.toMatchObject({ kind: 'notFound' });
});

describe('an import', () => {
  test('gives rows that differ only in their ID separate links, and finds them again', async () => {
    const made = await create({ externalId: 'b' });
    const rows = ['a', 'b', 'c'].map((id) => ({ url, externalId: id }));
    const first = await importRows(rows, { reuse: true });
    expect(first).toMatchObject([{ status: 'created' }, { status: 'exists', code: made.code }, { status: 'created' }]);
    expect(await importRows(rows)).toMatchObject(first.map(({ code }) => ({ status: 'exists', code })));
    expect([await find('a'), await find('b'), await find('c')]).toEqual(first.map(({ code }) => code));
    expect(await codesOf()).toHaveLength(3);
  });

  test.each([true, false])('rejects a second link with an ID (dry run: %s)', async (dryRun) => {
    await create();
    const rows = [externalId, 'new', 'new'].map((id, i) => ({ url, code: `row-${i}`, externalId: id }));
    const statuses = (await importRows(rows, { dryRun })).map(({ status }) => status);
    expect(statuses).toEqual(['invalid', 'created', 'invalid']);
    expect(await listRecords(dependencies, 'externalId', { limit: 10 }, options)).toHaveLength(dryRun ? 1 : 2);
  });
});

describe('a purge', () => {
  const purge = async (query: object) => links.purgeMatching(query, { ...options, actor: app });

  test('by ID erases the live link and those in the trash, but not in a dry run', async () => {
    const deleted = await create();
    await links.delete(deleted.code, options);
    const codes = [deleted.code, (await create()).code];
    await create({ creatorId: 'bob' });
    expect((await purge({ externalId, dryRun: true })).codes).toEqual(codes);
    expect((await purge({ externalId })).codes.toSorted()).toEqual(codes.toSorted());
    for (const code of codes) await expect(links.history(code, options)).rejects.toMatchObject({ kind: 'gone' });
    expect((await purge({ externalId })).codes).toEqual([]);
    expect(await codesOf('bob')).toHaveLength(1);
  });

  test('of a link with more click events than a request can delete or read continues with its cursor', async () => {
    const link = await create({ reportClicks: true });
    const reports = Array.from({ length: 3000 }, (_, i) => {
      return {
        id: `v${String(i).padStart(20, '0')}`,
        series: linkSeries(link),
        creatorId: 'app',
        externalId,
        count: 1,
        atMs: 0,
      };
    });
    const shard = shardOfCode(currentMap(shards), link.code);
    for (let i = 0; i < 30; i++) {
      const events = { keepMs: 86_400_000, reports: reports.slice(100 * i, 100 * (i + 1)) };
      const batch = { writer: 'node', sequence: i + 1, earlier: [], slotMs: 0, segments: [], coldLookups: [] };
      await shards.write(shard, [{ type: 'appendClicks', ...batch, events }], options);
    }
    // A page has 500 rows, including tombstones, and takes 600 ms of a request's second.
    let nowMs = 0;
    const read = shards.read.bind(shards);
    const pages = reports.filter((_, i) => i % 500 === 499).map(({ id }) => eventSuffix(link.code, id));
    vi.spyOn(shards, 'read').mockImplementation(async (id, operations, call) => {
      const [first] = operations;
      const isClicks = first?.type === 'storedRecords' && compareBytes(first.gte, eventSuffix(link.code, 'v')) >= 0;
      const last = isClicks ? pages.find((key) => compareBytes(key, first.gte) >= 0) : undefined;
      if (!isClicks || last === undefined) return read(id, operations, call);
      nowMs += 600;
      const results = await read(id, [{ ...first, lt: keyAfter(last) }], call);
      return results.map((page) => (page.kind === 'records' ? { ...page, next: recordIdOf(last) } : page));
    });
    dependencies = { ...dependencies, clock: { ...dependencies.clock, monotonicMs: () => nowMs } };
    const codes: (readonly string[])[] = [];
    for (let cursor: string | undefined; codes.length === 0 || (cursor !== undefined && codes.length < 10);) {
      const page = await newNode().purgeMatching({ externalId, cursor }, { deadlineMs: nowMs + 1000, actor: app });
      codes.push(page.codes);
      cursor = page.nextCursor;
    }
    expect(codes).toEqual([[], [], [], [], [], [], [link.code]]);
    vi.restoreAllMocks();
    const left = await listRecords(dependencies, 'event', { limit: 100 }, options);
    expect(left.filter(({ id }) => id.includes('\0v'))).toEqual([]);
    expect(await listRecords(dependencies, 'eventPurge', { limit: 1 }, options)).toEqual([]);
  });

  test.each(['with', 'without'])('by tag erases every page %s the search index', async (how) => {
    if (how === 'with') dependencies = { ...dependencies, search: memorySearch(dependencies) };
    links = newNode();
    const tags = ['customer-7'];
    const rows = Array.from({ length: 60 }, (_, i) => ({ url, code: `c${i}`, creatorId: 'app', tags }));
    await links.createBatch(rows, options);
    await links.update('c1', { expiresAtMs: shards.nowMs + 1 }, options);
    await links.delete('c2', options);
    await links.setBlocked('c3', true, options);
    await create({ code: 'other' });
    await create({ code: 'bobs', creatorId: 'bob', tags });
    shards.nowMs += 2;
    expect((await purge({ tag: 'customer-7', dryRun: true })).codes).toHaveLength(59);
    const purged = await purge({ tag: 'customer-7' });
    expect(purged).toMatchObject({ codes: { length: 59 }, blockedCodes: ['c3'], nextCursor: undefined });
    expect([...(await codesOf()), ...(await codesOf('bob'))].toSorted()).toEqual(['bobs', 'c3', 'other']);
    expect((await links.trash({ limit: 100 }, options)).removals).toEqual([]);
  });

  test('by tag lists its links once, and a request that runs out of time returns a cursor for the rest', async () => {
    const search = memorySearch(dependencies);
    const searches = vi.spyOn(search, 'links');
    let nowMs = 0;
    dependencies = { ...dependencies, search, clock: { ...dependencies.clock, monotonicMs: () => nowMs } };
    links = newNode();
    const rows = Array.from({ length: 100 }, (_, i) => ({ url, code: `c${i}`, creatorId: 'app', tags: ['old'] }));
    await links.createBatch(rows, options);
    searches.mockImplementationOnce(async (query, call) => {
      nowMs = 600;
      return search.links(query, call);
    });
    const first = await links.purgeMatching({ tag: 'old' }, { deadlineMs: 1000, actor: app });
    expect(first).toMatchObject({ codes: { length: 25 }, nextCursor: expect.any(String) });
    searches.mockClear();
    const rest = await purge({ tag: 'old', cursor: first.nextCursor });
    expect(rest).toMatchObject({ codes: { length: 75 }, nextCursor: undefined });
    expect(searches).toHaveBeenCalledOnce();
  });

  test.each([{}, { tag: ' ' }, { externalId: '' }, { tag: 'a', externalId }, { tag: 'a', cursor: 'x' }])(
    'rejects %j',
    async (query) => {
      await expect(purge(query)).rejects.toMatchObject({ kind: 'invalid' });
    },
  );
});
