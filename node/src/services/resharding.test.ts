// SPDX-License-Identifier: Apache-2.0
// Tests how services that keep a list of shards behave when one of those shards is replaced.
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, it, onTestFinished } from 'vitest';
import { SqliteIndex } from '../adapters/search/sqlite-index.ts';
import { rangePage } from './data/kv/kv-range.ts';
import { newKvService } from './data/kv/kv.ts';
import { listAllStreams } from './data/streams/list-streams.ts';
import { newWatchService } from './data/watch/watches.ts';
import { newLinksService } from './links/links.ts';
import { newIndexRouter } from './links/search/index-router.ts';
import { Indexer } from './links/search/indexer.ts';
import { listRecords } from './records/records.ts';
import { fakeDependencies, FakeShards } from './testing/fake-shards.ts';

const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const successor = 9;

/** A fake cluster with two shards. The second shard can be replaced by one that has a new ID and the same rows. */
class ReplacedShards extends FakeShards {
  isReplaced = false;
  /** If true, the next read of the second shard triggers its replacement. */
  isReplacedOnRead = false;

  override map() {
    const map = super.map();
    const renamed = (id: ShardId): ShardId => (id === 2 && this.isReplaced ? successor : id);
    return map && { ...map, shards: map.shards.map((shard) => ({ ...shard, id: renamed(shard.id) })) };
  }

  override async write(...[shard, ...rest]: Parameters<FakeShards['write']>) {
    return super.write(this.#stored(shard), ...rest);
  }

  override async read(...[shard, ...rest]: Parameters<FakeShards['read']>) {
    this.isReplaced ||= this.isReplacedOnRead && shard === 2;
    return super.read(this.#stored(shard), ...rest);
  }

  override localChanges(...[shard, ...rest]: Parameters<FakeShards['localChanges']>) {
    return shard === 2 && this.isReplaced ? undefined : super.localChanges(this.#stored(shard), ...rest);
  }

  #stored(shard: ShardId): ShardId {
    if (shard === 2 && this.isReplaced) throw new ServiceError('unavailable', 'moved', { isMoved: true });
    return shard === successor ? 2 : shard;
  }
}

function setUp() {
  const shards = new ReplacedShards(['m']);
  const time = new ManualClock();
  const dependencies = { ...fakeDependencies(shards), timers: time };
  const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
  const links = newLinksService(dependencies, { destinations, codeLength: 8 });
  const create = async (code: string) => links.create({ code, url: 'https://example.com/' }, options);
  const put = async (key: string) => newKvService(dependencies).put({ key: utf8(key), value: utf8('v') }, options);
  return { shards, time, dependencies, links, create, put };
}

it('if a shard is replaced during a listing, the listing restarts with the new cluster map', async () => {
  const { shards, dependencies, links, create, put } = setUp();
  for (const name of ['a', 'z']) await Promise.all([put(name), create(name)]);
  await links.delete('z', options);
  const duringReplacement = async <T>(list: () => Promise<T>): Promise<T> => {
    Object.assign(shards, { isReplaced: false, isReplacedOnRead: true });
    const result = await list();
    expect(shards.isReplaced).toBe(true);
    return result;
  };
  const range = { reverse: false, keysOnly: true, limit: 10 };
  const { rows } = await duringReplacement(async () => rangePage(dependencies, range, options));
  expect(rows.map(({ key }) => fromUtf8(key))).toEqual(['a', 'z']);
  expect((await duringReplacement(async () => links.trash({ limit: 10 }, options))).removals).toHaveLength(1);
  expect((await duringReplacement(async () => listAllStreams(dependencies, { prefix: '' }, options))).names).toEqual(
    [],
  );
  expect(await duringReplacement(async () => listRecords(dependencies, 'apiKey', { limit: 10 }, options))).toEqual([]);
});

it('an idle watch resets when its shard is replaced, and then reports changes from the new shard', async () => {
  const { shards, time, dependencies, put } = setUp();
  await put('y');
  const watch = newWatchService({ ...dependencies, clock: time }).open({
    codes: [],
    keys: [],
    ranges: [{ gte: utf8('x'), lt: undefined }],
  });
  const seen: string[] = [];
  const reading = (async () => {
    for (let event = await watch.next(); event !== undefined; event = await watch.next())
      if (event.type !== 'changes') seen.push(event.type);
      else seen.push(...event.changes.map((change) => (change.kind === 'key' ? fromUtf8(change.key) : change.kind)));
  })();
  await time.advance(100);
  shards.isReplaced = true;
  await time.advance(100);
  await put('z');
  await time.advance(100);
  watch.close();
  await reading;
  expect(seen).toEqual(['y', 'mark', 'reset', 'y', 'mark', 'z', 'mark']);
});

it('the search index keeps its links and follows the new shard', async () => {
  const { shards, dependencies, links, create } = setUp();
  const storage = {
    open: (source: string) => new SqliteIndex(':memory:', source, 100),
    isUnusable: () => false,
    remove: () => {},
    hasSpace: () => true,
  };
  const indexer = new Indexer({
    ...dependencies,
    historyMs: 0,
    storage,
    onFailure: (error) => expect.fail(String(error)),
  });
  onTestFinished(() => indexer.stop());
  const query = newIndexRouter(dependencies, { local: indexer.query, nodes: [], remote: () => indexer.query });
  const find = async () => {
    const { hits, complete } = await query({ type: 'links', filter: {}, limit: 10 }, options);
    return { codes: hits.map(({ code }) => code).sort(), complete };
  };
  for (const code of ['a', 'x', 'y']) await create(code);
  await find();
  await links.delete('x', options);
  shards.isReplaced = true;
  await create('z');
  expect(await find()).toEqual({ codes: ['a', 'y', 'z'], complete: true });
});
