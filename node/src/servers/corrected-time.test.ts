// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// Whatever is purged or revoked under a fast clock, without a retention hold, must not return when the time is corrected.
import { defined } from '@shortlink/common/assert.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { expect, test, vi } from 'vitest';
import { applyMetaCommand } from '../core/cluster/apply-meta.ts';
import { decodeMap, encodeJson } from '../core/cluster/map-codec.ts';
import { formed, mapOf } from '../core/cluster/testing/maps.ts';
import { clickRowKey } from '../core/links/clicks/rows/click-records.ts';
import { listRecords } from '../services/records/records.ts';
import { requestDedup } from '../services/shared/idempotency-keys.ts';
import { linkSeries } from '../services/shared/link-series.ts';
import { proposeCommand } from '../services/shared/propose-command.ts';
import { fakeDependencies } from '../services/testing/fake-shards.ts';
import { newAuthenticator } from './auth/authenticator.ts';
import { issueToken } from './auth/issue-token.ts';
import type { IssuedToken } from './auth/issue-token.ts';
import { scopedPrincipal } from './auth/principals.ts';
import { TokenRevoker } from './auth/token-revoker.ts';
import { fakeServices, forApp, testTokens } from './testing/api-fixture.ts';
import { startPeople, statusOf } from './testing/people-fixture.ts';

const hourMs = 3_600_000;
const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;

async function start() {
  const people = await startPeople({ eventsKeepMs: hourMs });
  const { shards } = people.api;
  const underFastClock = async (action: () => Promise<unknown>): Promise<void> => {
    shards.nowMs += 2 * hourMs;
    await action();
    shards.nowMs -= 2 * hourMs;
    for (const { id } of shards.map()?.shards ?? [])
      await shards.write(id, [{ type: 'correctTime', offsetMs: 2 * hourMs }], options);
  };
  return { ...people, underFastClock, expiresAt: new Date(shards.nowMs + hourMs).toISOString() };
}

test('a purge erases the events, clicks and reports that look expired', async () => {
  const { api, admin, expiresAt, underFastClock } = await start();
  for (const code of ['a', 'b']) {
    const link = await api.links.create({ code, url: `https://${code}.example/` }, options);
    await admin.createSharedReport({ body: { code, expiresAt } });
    const row = { key: clickRowKey(linkSeries(link), 1), value: Uint8Array.of(1), ifRevision: 0 };
    const dedup = requestDedup(fakeDependencies(api.shards), { ...options, idempotencyKey: code }, row.key);
    const command = { type: 'writeRecord', dedup, ...row, expiresAtMs: Date.parse(expiresAt) } as const;
    expect(await proposeCommand(api.shards, command, options)).toMatchObject({ kind: 'kv' });
  }
  await underFastClock(async () => api.links.purge('a', options));
  const events = JSON.stringify(await admin.listEvents({}));
  expect(events).toContain('b.example');
  expect(events).not.toContain('a.example');
  expect((await admin.listSharedReports({})).reports).toMatchObject([{ code: 'b' }]);
  expect(await listRecords(api, 'clickRow', { limit: 10 }, options)).toMatchObject([
    { id: expect.stringMatching(/^b/) },
  ]);
});

test('a revocation and an offboarding delete the reports that look expired, and no others', async () => {
  const { admin, id, invite, accept, expiresAt, underFastClock } = await start();
  const ann = await accept(await invite());
  const body = { tag: 'a', expiresAt };
  await ann.createSharedReport({ body });
  const revoked = await admin.createSharedReport({ body });
  const kept = await admin.createSharedReport({ body });
  await underFastClock(async () => {
    expect(await statusOf(admin.revokeSharedReport({ id: revoked.id }))).toBe(404);
    expect(await statusOf(ann.revokeSharedReport({ id: kept.id }))).toBe(404);
    await admin.deleteUser({ id });
  });
  expect((await admin.listSharedReports({})).reports).toMatchObject([{ id: kept.id }]);
});

test('during a hold, an offboarding names the service keys and team reports that look expired', async () => {
  const { api, admin, id, invite, accept, expiresAt } = await start();
  const ann = await accept(await invite('admin'));
  await admin.setTeam({ name: 'web', body: {} });
  await ann.createApiKey({ body: { name: 'deploy', role: 'editor', expiresAt } });
  const report = await ann.createSharedReport({ body: { tag: 'a', creatorId: 'team:web', expiresAt } });
  const { shards } = api;
  const map = { ...defined(shards.map(), 'map'), clock: { recordedMs: shards.nowMs } };
  shards.nowMs += 48 * hourMs;
  const held = vi.spyOn(shards, 'map').mockReturnValue(map);
  shards.readerAheadMs = -48 * hourMs;
  expect(await admin.getUserIntegrations({ id })).toMatchObject({
    serviceKeys: [{ name: 'deploy' }],
    sharedReports: [{ id: report.id }],
  });
  held.mockRestore();
  expect(await admin.getUserIntegrations({ id })).toMatchObject({ serviceKeys: [], sharedReports: [] });
});

test.each([12, 365 * 24])('tokens stay revoked after a clock was %i hours ahead, and new ones work', async (hours) => {
  const services = fakeServices();
  let nowMs = services.signed.clock.nowMs();
  const signed = { ...services.signed, clock: { ...services.signed.clock, nowMs: () => nowMs } };
  const authenticator = newAuthenticator(() => testTokens, false, signed);
  const app = scopedPrincipal({ name: forApp.name, id: forApp.issuerId }, 'admin');
  const issue = (): IssuedToken => issueToken(signed, app, { grants: ['read stream=a'], ttlSeconds: 900 });
  const works = ({ token }: IssuedToken): boolean =>
    authenticator.authorize({ authorization: `Bearer ${token}`, hasClientCertificate: false }, []).kind === 'granted';
  const before = issue();
  const publicKeys = signed.keys.read(before.token)?.keys ?? [];
  let state = formed({ nodes: 1, shards: 1 });
  const apply = (command: Parameters<typeof applyMetaCommand>[1]): void => {
    ({ state } = applyMetaCommand(state, command, nowMs));
    signed.keys.useMap(defined(decodeMap(encodeJson(state.map)), 'map'));
    signed.keys.useKeys(publicKeys);
  };
  const denyTokens = async (ids: readonly string[]): Promise<void> => apply({ type: 'denyTokens', ids, nowMs });
  apply({ type: 'raiseLevel', to: newestLevel, members: ['n0'] });
  await denyTokens([before.id]);

  nowMs += hours * hourMs;
  apply({ type: 'confirmClock', shardTimeMs: 0 });
  const during = issue();
  nowMs += hourMs;
  await denyTokens([during.id]);
  expect(mapOf(state).deniedTokens).toEqual([]);
  nowMs -= (hours + 1) * hourMs;
  expect([before, during].map(works)).toEqual([false, false]);

  apply({ type: 'correctClock', shardTimeMs: 0, offsetMs: 0 });
  const [revoked, valid] = [issue(), issue()];
  await new TokenRevoker({ denyTokens }, signed.clock, signed.keys).revoke(app, revoked.id, Infinity);
  expect([before, during, revoked, valid].map(works)).toEqual([false, false, false, true]);
  nowMs += hours * hourMs;
  expect(works(during)).toBe(false);
});
