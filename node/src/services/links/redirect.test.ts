// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { beforeEach, expect, test } from 'vitest';
import type { ReadOptions, Shards } from '../../ports/shards.ts';
import { FakeShards, fakeDependencies } from '../testing/fake-shards.ts';
import { newLinksService } from './links.ts';
import { newRedirectService } from './redirect.ts';
import { StaleLinks } from './stale-links.ts';

const url = 'https://example.org/';
const policy = { consistency: 'linearizable', timeoutMs: 1000 } as const;
let shards: FakeShards;

beforeEach(async () => {
  shards = new FakeShards(['i']);
  const links = newLinksService(fakeDependencies(shards), {
    destinations: { schemes: new Set(['https']), ownHosts: new Set() },
    codeLength: 8,
  });
  const options = { timeoutMs: 1000 };
  await links.create({ url, code: 'a' }, options);
  await links.create({ url, code: 'z', expiresAtMs: shards.nowMs + 5000 }, options);
  await links.create({ url, code: 'off' }, options);
  await links.update('off', { disabled: true }, options);
  await links.create({ url, code: 'dead' }, options);
  await links.delete('dead', options);
  shards.calls.length = 0;
});

const kindsOf = async (codes: readonly string[]) => {
  const resolutions = await newRedirectService(shards, policy).resolve(codes);
  return (await Promise.all(resolutions.map(async (one) => one))).map(({ kind }) => kind);
};

test('each code of a turn has its resolution, for one read per shard', async () => {
  const codes = ['z', 'a', 'none', 'off', 'dead', 'a', 'not a code', ''];
  expect(await kindsOf(codes)).toEqual([
    'found',
    'found',
    'notFound',
    'notFound',
    'gone',
    'found',
    'impossibleCode',
    'impossibleCode',
  ]);
  expect(shards.calls.map(({ shard, count }) => [shard, count]).sort()).toEqual([
    [1, 3],
    [2, 3],
  ]);
});

test('the expiry comes with the URL, and ends the link', async () => {
  const service = newRedirectService(shards, policy);
  expect(await service.resolve(['z'])).toEqual([{ kind: 'found', url, expiresAtMs: shards.nowMs + 5000 }]);
  shards.nowMs += 5000;
  expect(await kindsOf(['z'])).toEqual(['gone']);
});

test('a shard without a leader makes its own codes unavailable only', async () => {
  shards.failures.set(1, new ServiceError('unavailable', 'no leader'));
  expect(await kindsOf(['a', 'z', 'not a code'])).toEqual(['unavailable', 'found', 'impossibleCode']);
});

test('before the cluster has formed nothing is known', async () => {
  shards.formed = false;
  expect(await kindsOf(['a'])).toEqual(['unavailable']);
});

test('codes of one shard are one group', () => {
  const service = newRedirectService(shards, policy);
  expect(service.groupOf('a')).toBe(service.groupOf('b'));
  expect(service.groupOf('a')).not.toBe(service.groupOf('z'));
});

test('what takes longer comes later, and is unavailable where it cannot be looked up', async () => {
  const gone = { kind: 'gone' } as const;
  shards.resolve = async () => [Promise.resolve(gone), gone, Promise.resolve(undefined)];
  const [first, second, third] = await newRedirectService(shards, policy).resolve(['a', 'b', 'c']);
  expect(second).toEqual({ kind: 'gone' });
  expect(first).toBeInstanceOf(Promise);
  expect(await first).toEqual({ kind: 'gone' });
  expect(await third).toEqual({ kind: 'unavailable' });
});

test('a link that this thread knows is followed at once', () => {
  const found = { kind: 'found', url, expiresAtMs: undefined } as const;
  const known = { find: (shard: number, code: string) => (shard === 1 && code === 'a' ? found : undefined) };
  const service = newRedirectService(shards, policy, known);
  expect(service.now?.('a')).toBe(found);
  expect(service.now?.('b')).toBeUndefined();
  expect(newRedirectService(shards, policy).now?.('a')).toBeUndefined();
  expect(shards.calls).toEqual([]);
});

test.each([undefined, { find: () => undefined }])(
  'a code that no link can have waits for no shard, once the cluster has formed',
  (known) => {
    const service = newRedirectService(shards, policy, known);
    expect(service.now?.('')).toEqual({ kind: 'impossibleCode' });
    expect(service.now?.('not a code')).toEqual({ kind: 'impossibleCode' });
    shards.formed = false;
    expect(service.now?.('')).toBeUndefined();
  },
);

test('without an answer of the shard, links are followed as they were, within the time that the policy allows', async () => {
  let nowMs = 0;
  let lapsedMs: number | undefined;
  const stale = new StaleLinks({ afterMs: 3000, maxMs: 60_000, monotonicMs: () => nowMs, lapsedMs: () => lapsedMs });
  const asked: string[] = [];
  let isAnswering = true;
  const source: Shards = Object.assign(Object.create(shards) as Shards, {
    map: () => shards.map(),
    resolve: async (shard: number, codes: readonly string[], options: ReadOptions) => {
      asked.push(`${options.consistency} ${options.timeoutMs}`);
      if (options.consistency === 'linearizable' && !isAnswering) throw new ServiceError('unavailable', 'no quorum');
      return shards.resolve(shard, codes, options);
    },
  });
  const service = newRedirectService(source, policy, undefined, stale);
  const follow = async (...codes: string[]) => Promise.all((await service.resolve(codes)).map(async (one) => one));
  const unavailable = { kind: 'unavailable' };
  expect(await follow('a')).toMatchObject([{ kind: 'found' }]);

  // An answer that is late once is no silence, however long ago the lease was lost.
  isAnswering = false;
  lapsedMs = 20_000;
  nowMs = 10_000;
  expect(await follow('a')).toEqual([unavailable]);
  nowMs = 13_000;
  expect(await follow('a', 'off', 'dead', 'none')).toEqual([
    { kind: 'stale', url, ageMs: 13_000 },
    unavailable,
    unavailable,
    unavailable,
  ]);
  // The shard is asked again now and then, and not for long.
  asked.length = 0;
  nowMs = 14_000;
  await follow('a');
  await follow('a');
  expect(asked).toEqual(['linearizable 500', 'stale 1000', 'stale 1000']);
  lapsedMs = 60_001;
  nowMs = 70_000;
  expect(await follow('a')).toEqual([unavailable]);

  isAnswering = true;
  expect(await follow('a')).toMatchObject([{ kind: 'found' }]);
  isAnswering = false;
  nowMs = 71_000;
  expect(await follow('a')).toEqual([unavailable]);
  nowMs = 74_000;
  expect(await follow('a')).toEqual([{ kind: 'stale', url, ageMs: 4000 }]);
});

test('a shard that is known to have no majority need not be silent for each visitor first', async () => {
  let nowMs = 0;
  const stale = new StaleLinks({ afterMs: 3000, maxMs: 60_000, monotonicMs: () => nowMs, lapsedMs: () => nowMs });
  const source: Shards = Object.assign(Object.create(shards) as Shards, {
    map: () => shards.map(),
    resolve: async (shard: number, codes: readonly string[], options: ReadOptions) => {
      if (options.consistency === 'stale') return shards.resolve(shard, codes, options);
      throw new ServiceError('unavailable', 'no majority', { lacksMajority: true });
    },
  });
  const service = newRedirectService(source, policy, undefined, stale);
  const follow = async () => Promise.all((await service.resolve(['a'])).map(async (one) => one));
  nowMs = 2999;
  expect(await follow()).toEqual([{ kind: 'unavailable' }]);
  nowMs = 3000;
  expect(await follow()).toEqual([{ kind: 'stale', url, ageMs: 3000 }]);
});

/** A shard that confirms no read, and a node whose lease ended at `leasedUntilMs`. */
function withoutMajority() {
  const time = { nowMs: 0, leasedUntilMs: 0 };
  const lapsedMs = (): number => time.nowMs - time.leasedUntilMs;
  const stale = new StaleLinks({ afterMs: 3000, maxMs: 60_000, monotonicMs: () => time.nowMs, lapsedMs });
  const source: Shards = Object.assign(Object.create(shards) as Shards, {
    map: () => shards.map(),
    resolve: async (shard: number, codes: readonly string[], options: ReadOptions) => {
      if (options.consistency === 'stale') return shards.resolve(shard, codes, options);
      throw new ServiceError('unavailable', 'no answer');
    },
  });
  const service = newRedirectService(source, policy, undefined, stale);
  const followAt = async (nowMs: number) => {
    time.nowMs = nowMs;
    return (await service.resolve(['a']))[0];
  };
  return { time, followAt };
}

test('a link is as old as the rows that it comes from, also when other nodes have answered since (L-I7)', async () => {
  const { followAt } = withoutMajority();
  await followAt(1000);
  shards.staleAgeMs = 50_000;
  expect(await followAt(5000)).toEqual({ kind: 'stale', url, ageMs: 50_000 });
  shards.staleAgeMs = 60_001;
  expect(await followAt(6000)).toEqual({ kind: 'unavailable' });
});

test('a silence is over when there was a lease again', async () => {
  const { time, followAt } = withoutMajority();
  await followAt(1000);
  expect(await followAt(5000)).toMatchObject({ kind: 'stale' });
  time.leasedUntilMs = 3_600_000;
  expect(await followAt(3_600_100)).toEqual({ kind: 'unavailable' });
  expect(await followAt(3_603_100)).toMatchObject({ kind: 'stale' });
});
