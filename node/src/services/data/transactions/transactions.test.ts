// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, it } from 'vitest';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { WatchingClient } from '../watch/testing/watching-client.ts';
import { newWatchService } from '../watch/watches.ts';
import type { Change } from './transactions.ts';
import { newChangeService } from './transactions.ts';

const policy = { destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() }, codeLength: 8 };
const create = { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
const options = { deadlineMs: Infinity };

/** Sets the link and the key to `n`, and appends message number `n`. */
function partsOf(n: number): readonly Change[] {
  const url = `https://example.com/${n}`;
  return [
    n === 1
      ? { type: 'createLink', link: { code: 'hello', url } }
      : { type: 'updateLink', code: 'hello', changes: { url } },
    { type: 'writeKey', key: utf8('hello'), value: utf8(`${n}`) },
    { type: 'appendStream', stream: '{hello}', append: { messages: [{ headers: [], value: utf8(`${n}`) }], create } },
  ];
}

it.each([true, false])(
  "at every bookmark, a watcher has seen all of a transaction's changes or none of them (local replica: %s)",
  async (here) => {
    const shards = new FakeShards(['i']);
    shards.hasReplicas = here;
    const time = new ManualClock();
    const tools = { ...fakeDependencies(shards), clock: time, timers: time };
    const changes = newChangeService(tools, policy);
    const client = new WatchingClient();
    const marks: (readonly (string | undefined)[])[] = [];
    client.onMark = (known) =>
      void marks.push([known.get('/hello')?.slice(20), known.get('hello'), known.get('stream {hello}')]);
    const interest = { codes: ['hello'], keys: [utf8('hello')], ranges: [], streams: ['{hello}'] };
    client.connect(newWatchService(tools), interest);
    for (let n = 1; n <= 100; n++) {
      const passing = time.advance(20 * (n % 5));
      await changes.change(partsOf(n), options);
      await passing;
    }
    await time.advance(12_000);
    client.close();
    for (const [url, value, next] of marks) {
      expect(value).toBe(url);
      expect(next).toBe(url === undefined ? undefined : `${Number(url) + 1}`);
    }
    expect(marks.at(-1)).toEqual(['100', '100', '101']);
    expect(new Set(marks.map(([url]) => url)).size).toBeGreaterThan(5);
  },
);

it('recognizes a retried transaction even if a cluster default or policy has changed', async () => {
  const shards = new FakeShards();
  const first = newChangeService({ ...fakeDependencies(shards), streamMaxBytes: 1000 }, policy);
  const later = newChangeService({ ...fakeDependencies(shards), streamMaxBytes: 2000 }, { ...policy, codeLength: 9 });
  const requestOptions = { ...options, idempotencyKey: 'once' };
  const done = await first.change(partsOf(1), requestOptions);
  expect(await later.change(partsOf(1), requestOptions)).toEqual(done);
  await expect(first.change(partsOf(2), requestOptions)).rejects.toMatchObject({ kind: 'idempotencyMismatch' });
});
