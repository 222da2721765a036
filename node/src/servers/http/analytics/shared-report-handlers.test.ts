// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import type { Methods, NewSharedReport, SharedReportChanges } from '@shortlink/client/api.gen.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { expect, test } from 'vitest';
import { reportsPerSubjectMax } from '../../../services/analytics/shared-reports/shared-reports.ts';
import { dayMs, startPeople, statusOf } from '../../testing/people-fixture.ts';

const team = 'team:sales';

async function start() {
  const people = await startPeople();
  const { api, admin, browser, using } = people;
  await admin.setTeam({ name: 'sales', body: {} });
  return {
    ...people,
    keyOf: async (role: Role, creatorId: string) =>
      using(await admin.createApiKey({ body: { name: role, role, creatorId } })),
    addLink: async (code: string, creatorId: string, count: number, tags: string[] = []) => {
      await admin.createLink({ body: { code, creatorId, tags, url: 'https://example.com/' } });
      await admin.importClicks({ body: { code, visits: [{ at: new Date(api.shards.nowMs).toISOString(), count }] } });
    },
    totalOf: async ({ token }: { readonly token: string }) =>
      (await browser().readSharedReport({ body: { token } })).total,
  };
}

async function share(client: Methods, body: NewSharedReport) {
  return client.createSharedReport({ body });
}

async function update(client: Methods, { id }: { readonly id: string }, body: SharedReportChanges) {
  return client.updateSharedReport({ id, body });
}

test('a report of all links covers only the current links of its owner', async () => {
  const { admin, keyOf, addLink, totalOf } = await start();
  const report = await share(await keyOf('member', team), { allLinks: true });
  expect(report).toMatchObject({ allLinks: true, creatorId: team });
  await addLink('kept', team, 1);
  await addLink('deleted', team, 10);
  await addLink('foreign', 'bob', 100);
  expect(await totalOf(report)).toBe(11);
  await admin.deleteLink({ code: 'deleted' });
  expect(await totalOf(report)).toBe(1);
  expect(await statusOf(admin.readSharedReport({ codes: ['foreign'], body: { token: report.token } }))).toBe(404);
});

test('a report has the current hosts of its own domains, and of no others', async () => {
  const { admin, addLink, browser } = await start();
  for (const domain of ['a.example', 'b.example'])
    await admin.putDomain({ domain, body: { primaryHost: `new-${domain}` } });
  await addLink('menu@a.example', team, 1);
  for (const subject of [{ code: 'menu@a.example' }, { allLinks: true, creatorId: team }]) {
    const { token } = await share(admin, subject);
    const { primaryHosts } = await browser().readSharedReport({ top: 10, body: { token } });
    expect(primaryHosts).toEqual({ 'a.example': 'new-a.example' });
  }
});

test('sharing all links takes an explicit request for an owner whose links the caller may change', async () => {
  const { admin, keyOf } = await start();
  await expect(share(admin, { creatorId: team })).rejects.toThrow('specify a code');
  await expect(share(admin, { allLinks: true })).rejects.toThrow('needs a creator ID');
  await expect(share(admin, { allLinks: true, creatorId: team, tag: 'a' })).rejects.toThrow('cannot have');
  expect(await statusOf(share(await keyOf('contributor', 'bob'), { allLinks: true, creatorId: team }))).toBe(403);
});

test('a report keeps its URL, owner, sender and expiry when its tag changes', async () => {
  const { api, admin, keyOf, addLink, totalOf } = await start();
  await addLink('own', team, 1, ['fall']);
  await addLink('foreign', 'bob', 100, ['fall']);
  const expiresAt = new Date(api.shards.nowMs + dayMs).toISOString();
  const { token, ...report } = await share(await keyOf('member', team), { tag: 'autumn', expiresAt });
  await update(admin, report, { tag: ' Fall' });
  expect(await totalOf({ token })).toBe(1);
  expect((await admin.listSharedReports({ tag: 'fall' })).reports).toEqual([{ ...report, tag: 'fall' }]);
  expect((await admin.listSharedReports({ tag: 'autumn' })).reports).toEqual([]);
  const { events } = await admin.listEvents({ type: ['admin.request'] });
  expect(events.at(-1)?.details).toMatchObject({ tag: 'fall', previousTag: 'autumn' });
});

test('a report expires on time even if its shard still returns it, as during a retention hold', async () => {
  const { api, admin, totalOf } = await start();
  const report = await share(admin, { tag: 'a', expiresAt: new Date(api.shards.nowMs + dayMs).toISOString() });
  api.shards.nowMs += dayMs;
  api.shards.readerAheadMs = -dayMs;
  expect((await admin.listSharedReports({})).reports).toEqual([]);
  expect(await statusOf(totalOf(report))).toBe(404);
});

test('a report that is taken over depends only on its new sender', async () => {
  const { admin, invite, accept, using, read } = await start();
  const invitation = await invite('editor');
  const ann = await accept(invitation);
  const personal = await share(ann, { tag: 'a' });
  const ofTeam = await share(ann, { tag: 'a', creatorId: team });
  const key = await admin.createApiKey({ body: { name: 'bob', role: 'editor' } });
  await update(using(key), personal, { takeOver: true });
  await admin.updateUser({ id: invitation.userId, body: { disabled: true } });
  await update(using(key), ofTeam, { tag: 'b' });
  expect([await read(personal), await read(ofTeam)]).toEqual([200, 404]);
  expect(await update(using(key), ofTeam, { takeOver: true })).toMatchObject({ status: 'active', createdBy: 'bob' });
  expect(await read(ofTeam)).toBe(200);
  await admin.revokeApiKey({ id: key.id });
  expect([await read(personal), await read(ofTeam)]).toEqual([404, 404]);
});

test.for([{ tag: 'secret' }, { takeOver: true }])('%o needs the permission to share the same links', async (body) => {
  const { admin, keyOf, using } = await start();
  const signed = using(await admin.issueToken({ body: { grants: [`read owner=${team}`, `write owner=${team}`] } }));
  const callers = [await keyOf('member', team), await keyOf('contributor', 'bob'), await keyOf('viewer', team), signed];
  const statusesFor = async (creatorId?: string) => {
    const report = await share(admin, { tag: 'a', ...(creatorId && { creatorId }) });
    return Promise.all(callers.map(async (caller) => statusOf(update(caller, report, body))));
  };
  expect(await statusesFor(team)).toEqual([200, 404, 403, 403]);
  expect(await statusesFor()).toEqual([404, 404, 403, 403]);
});

test('a report moves only to an owner who has its link, and whose links the caller may share', async () => {
  const { api, admin, invite, accept, id } = await start();
  const ann = await accept(await invite());
  await admin.setTeam({ name: 'sales', body: { members: [id] } });
  const { code } = await ann.createLink({ body: { url: 'https://example.com/' } });
  const ofLink = await share(ann, { code });
  const ofTag = await share(ann, { tag: 'sale' });
  const options = { deadlineMs: Infinity };
  const stale = await api.sharedReports.get(ofTag.id, options);
  expect(await statusOf(update(ann, ofTag, { creatorId: 'bob' }))).toBe(403);
  expect(await statusOf(update(ann, ofLink, { creatorId: team }))).toBe(412);
  expect(await statusOf(update(ann, ofTag, { creatorId: team }))).toBe(200);
  expect(await statusOf(update(admin, await share(admin, { tag: 'sale' }), { creatorId: 'bob' }))).toBe(412);
  await expect(api.sharedReports.update(stale, { tag: 'secret' }, options)).rejects.toThrow('just been moved');
});

test('a change is rejected if it is empty, adds a tag or exceeds the limit', async () => {
  const { admin } = await start();
  const report = await share(admin, { tag: 'a' });
  await expect(update(admin, report, { takeOver: false })).rejects.toThrow('nothing to change');
  await expect(update(admin, await share(admin, { utmCampaign: 'a' }), { tag: 'b' })).rejects.toThrow('no tag');
  for (let i = 0; i < reportsPerSubjectMax; i++) await share(admin, { tag: 'full' });
  await expect(update(admin, report, { tag: 'full' })).rejects.toThrow('revoke one first');
});
