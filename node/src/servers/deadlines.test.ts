// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { expect, it, onTestFinished } from 'vitest';
import { deadlineExceeded } from '../ports/deadline.ts';
import type { CallOptions } from '../ports/shards.ts';
import { dateOf, storeDailySums } from '../services/analytics/clicks/testing/recorded-daily-sums.ts';
import { listRecords } from '../services/records/records.ts';
import { linkSeries } from '../services/shared/link-series.ts';
import { fakeDependencies } from '../services/testing/fake-shards.ts';
import { adminToken, startApi } from './testing/api-fixture.ts';
import { signedIn } from './testing/signed-in.ts';

const admin = { token: adminToken };
const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const url = 'https://example.org/secret';
const timeoutMs = 5000;

/** Starts an API whose shards enforce deadlines. The call that counts `callsLeft` down to 0 uses up the timeout. */
async function start() {
  const api = await startApi({ eventsKeepMs: dayMs, timeoutMs });
  onTestFinished(async () => api.server.close());
  const { shards, clock } = api;
  shards.nowMs = Date.now();
  const stalls = { callsLeft: Infinity };
  const timed = async <T>({ deadlineMs }: CallOptions, call: () => Promise<T>): Promise<T> => {
    if (clock.monotonicMs() >= deadlineMs) throw deadlineExceeded();
    const result = await call();
    if (--stalls.callsLeft === 0) shards.nowMs += timeoutMs;
    return result;
  };
  const read = shards.read.bind(shards);
  const write = shards.write.bind(shards);
  shards.read = async (...call) => timed(call[2], async () => read(...call));
  shards.write = async (...call) => timed(call[2], async () => write(...call));
  return { api, stalls };
}

it('a purge that runs out of time at any step fails, and a repetition completes it', async () => {
  const { api, stalls } = await start();
  const purge = async (code: string) => api.request('POST', '/api/v1/links:purge', { ...admin, body: { code } });
  let failures = 0;
  for (let status = 0; status !== 200; failures++) {
    const code = `link-${failures}`;
    const link = await api.links.create({ url, code }, options);
    await storeDailySums(api.shards, link, { [dateOf(api.shards.nowMs)]: { n: 1, 'h:0': 1 } });
    const buckets = async () =>
      (await listRecords(fakeDependencies(api.shards), 'seriesBucket', { limit: 1000 }, options)).filter(({ id }) =>
        id.startsWith(linkSeries(link)),
      );
    expect(await buckets()).not.toEqual([]);
    stalls.callsLeft = failures + 1;
    ({ status } = await purge(code));
    stalls.callsLeft = Infinity;
    if (status !== 200) expect([status, (await purge(code)).status]).toEqual([503, 200]);
    expect(await buckets()).toEqual([]);
    expect(JSON.stringify(await api.events.list({ limit: 100 }, options))).not.toContain(url);
    expect((await api.request('POST', '/api/v1/links:restore', { ...admin, body: { code } })).status).toBe(410);
  }
  expect(failures).toBeGreaterThan(5);
});

it(
  'deleting a user fails if it runs out of time at any step, and a repetition completes it',
  { tags: ['integration'] },
  async () => {
    const { api, stalls } = await start();
    let failures = 0;
    for (let status = 0; status !== 204; failures++) {
      const { id, session } = await signedIn(api, `user-${failures}`, ['members']);
      await api.request('POST', '/api/v1/personal-keys', { ...session, body: { name: 'laptop' } });
      expect(await api.apiKeys.listPersonal({ id }, options)).toHaveLength(1);
      const remove = async () => api.request('DELETE', `/api/v1/users/${id}`, admin);
      stalls.callsLeft = failures + 1;
      ({ status } = await remove());
      stalls.callsLeft = Infinity;
      if (status !== 204) expect([status, (await remove()).status]).toEqual([503, 204]);
      expect(await api.users.find(id, options)).toBeUndefined();
      expect(await api.apiKeys.listPersonal({ id }, options)).toEqual([]);
      expect(await listRecords(fakeDependencies(api.shards), 'session', { limit: 10 }, options)).toEqual([]);
    }
    expect(failures).toBeGreaterThan(3);
  },
);

it('each page of a streamed key range has its own deadline', async () => {
  const { api } = await start();
  const keys = Array.from({ length: 2500 }, (_, i) => ({ key: utf8(`z${i}`), value: utf8('') }));
  await api.kv.writeMany(keys, options, () => {});
  const range = { start: utf8('z'), end: undefined, reverse: false, keysOnly: true };
  const pages = [];
  for await (const page of api.kv.stream(range, { consistency: 'linearizable', pageTimeoutMs: timeoutMs })) {
    pages.push(page);
    api.shards.nowMs += timeoutMs;
  }
  expect(pages.length).toBeGreaterThan(1);
  expect(pages.flat()).toHaveLength(keys.length);
});
