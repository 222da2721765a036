// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { hash } from 'node:crypto';
import type { NewSharedReport, SharedReportChanges } from '@shortlink/client/api.gen.ts';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { expect, test } from 'vitest';
import { reportsPerSubjectMax } from '../../../services/analytics/shared-reports/shared-reports.ts';
import { newRecordStore } from '../../../services/records/records.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { startPeople, statusOf } from '../../testing/people-fixture.ts';

const cafe = 'cafe.example';
const bank = 'bank.example';
const options = { deadlineMs: Infinity };
const subjects = [{ tag: 'advent' }, { utmCampaign: 'advent' }, { allLinks: true, creatorId: 'ann' }];

/** Three clients have the same tag, campaign, owner and path. Each digit of a total stands for one of them. */
async function start() {
  const people = await startPeople();
  const { api, admin, browser } = people;
  const addLink = async (code: string, count: number) => {
    const url = 'https://example.com/?utm_campaign=advent';
    await admin.createLink({ body: { code, url, creatorId: 'ann', tags: ['advent'] } });
    await admin.importClicks({ body: { code, visits: [{ at: new Date(api.shards.nowMs).toISOString(), count }] } });
  };
  for (const domain of [cafe, bank]) await admin.putDomain({ domain, body: { aliases: [`www.${domain}`] } });
  for (const domain of [cafe, bank, 'default'])
    await admin.updateDomainSite({ domain, body: { organization: domain } });
  await addLink(`menu@${cafe}`, 1);
  await addLink(`menu@${bank}`, 10);
  await addLink('menu', 100);
  const open = async ({ token }: { readonly token: string }, codes?: string[]) =>
    browser().readSharedReport({ top: 10, codes, body: { token } });
  return {
    ...people,
    addLink,
    open,
    totalOf: async (report: { readonly token: string }) => (await open(report)).total,
    share: async (body: NewSharedReport) => admin.createSharedReport({ body }),
    update: async ({ id }: { readonly id: string }, body: SharedReportChanges) =>
      admin.updateSharedReport({ id, body }),
  };
}

test.for([...subjects, { allLinks: true }])(
  'a limited report of %o reveals nothing of other domains',
  async (subject) => {
    const { share, open } = await start();
    const report = await share({ ...subject, domain: 'WWW.cafe.example' });
    expect(report.domain).toBe(cafe);
    const stats = await open(report);
    expect(stats).toMatchObject({ total: 1, domain: cafe, organization: cafe, topLinks: [{ code: `menu@${cafe}` }] });
    expect(JSON.stringify(stats)).not.toMatch(/bank|default/);
    expect(await statusOf(open(report, [`menu@${cafe}`]))).toBe(200);
    for (const code of ['menu', `menu@${bank}`]) expect(await statusOf(open(report, [code]))).toBe(404);
    expect(await open(await share({ ...subject, domain: 'default' }))).toMatchObject({
      total: 100,
      organization: 'default',
    });
  },
);

test.for([...subjects, { allLinks: true, creatorId: 'ann' }])(
  'a report of %o is limited to the only domain of its links, and otherwise needs a choice',
  async (subject) => {
    const { admin, share, addLink, totalOf } = await start();
    await expect(share(subject)).rejects.toThrow('several domains');
    expect(await admin.listReportDomains({ tag: 'advent' })).not.toHaveProperty('defaultLimit');
    await expect(share({ ...subject, domain: cafe, allDomains: true })).rejects.toThrow('not both');
    const unlimited = await share({ ...subject, allDomains: true });
    for (const code of ['menu', `menu@${bank}`]) await admin.deleteLink({ code });
    expect(await admin.listReportDomains({ tag: 'advent' })).toMatchObject({ defaultLimit: cafe });
    const report = await share(subject);
    await addLink(`later@${bank}`, 10);
    expect([report.domain, await totalOf(report), await totalOf(unlimited)]).toEqual([cafe, 1, 11]);
  },
);

test('a report without links needs a choice, unless the cluster has only one domain', async () => {
  const { admin } = await startPeople();
  const share = async () => admin.createSharedReport({ body: { tag: 'unused' } });
  expect(await share()).toMatchObject({ domain: 'default' });
  await admin.putDomain({ domain: cafe, body: {} });
  await expect(share()).rejects.toThrow('no link matches yet');
});

test('the limit follows a rename, and not a host that passes to another domain', async () => {
  const { admin, share, addLink, open, totalOf } = await start();
  const before = await share({ tag: 'advent', domain: cafe });
  await admin.renameDomain({ domain: cafe, body: { primaryHost: 'bistro.example' } });
  const after = await share({ tag: 'advent', domain: 'bistro.example' });
  await addLink(`later@${cafe}`, 2);
  expect([await totalOf(before), await totalOf(after)]).toEqual([3, 3]);
  await admin.deleteDomain({ domain: cafe });
  await admin.putDomain({ domain: bank, body: { aliases: [cafe, 'bistro.example'] } });
  for (const report of [before, after]) {
    expect(await totalOf(report)).toBe(3);
    expect(JSON.stringify(await open(report))).not.toMatch(/bank|default/);
  }
  expect((await admin.listReportDomains({ tag: 'advent' })).domains).toContainEqual({ name: cafe, links: 2 });
});

test('a report can be limited to a removed domain, whose links and clicks are kept', async () => {
  const { admin, share, update, totalOf } = await start();
  const existing = await share({ tag: 'advent', allDomains: true });
  await admin.deleteDomain({ domain: cafe });
  await update(existing, { domain: cafe });
  for (const report of [existing, await share({ tag: 'advent', domain: `www.${cafe}` })])
    expect(await totalOf(report)).toBe(1);
});

test('no filter of the reader widens a limited report', async () => {
  const { browser, share } = await start();
  const { token } = await share({ allLinks: true, domain: cafe });
  const filters = [{ utmCampaign: 'advent' }, { utmSource: 'none' }, { country: ['unknown'] }, { scan: false }];
  for (const filter of filters) {
    const stats = await browser().readSharedReport({ ...filter, top: 10, includePrevious: true, body: { token } });
    expect(stats).toMatchObject({ total: 1, period: { clicks: 1 }, utmCampaigns: [{ name: 'advent', clicks: 1 }] });
    expect(JSON.stringify(stats)).not.toContain('bank');
  }
});

test('an alias does not lead a limited report to another domain', async () => {
  const { admin, share, open, totalOf } = await start();
  const addAlias = async (code: string, target: string) =>
    admin.createLink({ body: { code, url: `alias-of:${target}`, tags: ['advent'] } });
  for (const domain of [cafe, bank]) await addAlias(`old@${domain}`, 'menu');
  expect(await statusOf(addAlias(`other@${cafe}`, `menu@${bank}`))).toBe(422);
  const report = await share({ tag: 'advent', domain: cafe });
  expect(await totalOf(report)).toBe(1);
  expect(JSON.stringify(await open(report, [`old@${cafe}`]))).not.toContain('bank');
  expect(await statusOf(open(report, [`old@${bank}`]))).toBe(404);
});

test('an existing report keeps its coverage until it is limited, and then keeps its URL and loses another brand', async () => {
  const { admin, share, update, open, totalOf } = await start();
  const report = await share({ tag: 'advent', allDomains: true, brandDomain: bank });
  expect(await open(report)).toMatchObject({ total: 111, organization: bank });
  expect(await update(report, { domain: cafe })).not.toHaveProperty('brandDomain');
  expect(await open(report)).toMatchObject({ total: 1, organization: cafe });
  expect((await admin.listSharedReports({ includeTokens: true })).reports[0]?.token).toBe(report.token);
  expect(await update(report, { domain: null })).not.toHaveProperty('domain');
  expect(await totalOf(report)).toBe(111);
  const { events } = await admin.listEvents({ type: ['admin.request'] });
  expect(events.slice(-2).map(({ details }) => details)).toMatchObject([{ domain: cafe }, { previousDomain: cafe }]);
});

test('the limit outlasts a transfer, a new tag and a takeover, even one that began before it was set', async () => {
  const { api, admin, share, update, totalOf } = await start();
  const report = await share({ tag: 'advent', creatorId: 'ann', allDomains: true });
  const stale = await api.sharedReports.get(report.id, options);
  await update(report, { domain: cafe });
  await api.sharedReports.update(stale, { tag: 'winter' }, options);
  for (const code of ['menu', `menu@${cafe}`]) {
    await admin.updateLink({ code, body: { tags: ['winter'] } });
    await admin.transferLink({ body: { code, creatorId: 'bob' } });
  }
  await update(report, { creatorId: 'bob', takeOver: true });
  expect(await totalOf(report)).toBe(1);
});

test('a limited report has the brand of its domain only if it has a link there, and never that of a third', async () => {
  const { share, open } = await start();
  expect(await open(await share({ tag: 'unused', domain: bank }))).not.toHaveProperty('organization');
  await expect(share({ tag: 'advent', domain: cafe, brandDomain: bank })).rejects.toThrow('no link of this report');
  const ofAgency = await share({ tag: 'advent', domain: cafe, brandDomain: 'default' });
  expect(await open(ofAgency)).toMatchObject({ total: 1, organization: 'default' });
});

test('a limit is rejected for an unknown domain or one link, and cannot be removed from all links', async () => {
  const { share, update, totalOf } = await start();
  await expect(share({ tag: 'advent', domain: 'typo.example' })).rejects.toThrow('typo.example not found');
  await expect(share({ domain: cafe })).rejects.toThrow('specify a code');
  await expect(share({ code: 'menu', domain: cafe })).rejects.toThrow('one link');
  await expect(update(await share({ code: 'menu' }), { domain: cafe })).rejects.toThrow('one link');
  const report = await share({ allLinks: true, domain: cafe });
  await expect(update(report, { domain: null })).rejects.toThrow('every link');
  expect(await totalOf(report)).toBe(1);
});

test('a member shares and counts only their own links of a domain', async () => {
  const { admin, using, share, totalOf } = await start();
  const bob = using(await admin.createApiKey({ body: { name: 'bob', role: 'member', creatorId: 'bob' } }));
  expect(await totalOf(await bob.createSharedReport({ body: { allLinks: true, domain: cafe } }))).toBe(0);
  expect((await bob.listReportDomains({})).domains).toEqual([]);
  expect(await statusOf(bob.listReportDomains({ creatorId: 'ann' }))).toBe(403);
  const { id } = await share({ allLinks: true, domain: cafe });
  expect(await statusOf(bob.updateSharedReport({ id, body: { domain: bank } }))).toBe(404);
});

test('the domains of a selection omit blocked and deleted links, and start with the largest', async () => {
  const { admin, addLink } = await start();
  await addLink(`more@${cafe}`, 1);
  await addLink(`newest@${bank}`, 1);
  await admin.blockLink({ body: { code: 'menu' } });
  await admin.deleteLink({ code: `menu@${bank}` });
  const domains = [
    { name: cafe, links: 2 },
    { name: bank, links: 1 },
  ];
  for (const query of [{ tag: ' Advent' }, { utmCampaign: 'ADVENT' }, { creatorId: 'ann' }])
    expect(await admin.listReportDomains(query)).toEqual({ domains, complete: true, canLimit: true });
});

test('each domain has its own maximum number of reports', async () => {
  const { share, update } = await start();
  for (let i = 0; i < reportsPerSubjectMax; i++) await share({ tag: 'advent', domain: cafe });
  await expect(update(await share({ tag: 'advent', domain: bank }), { domain: cafe })).rejects.toThrow('revoke one');
});

test('the stored hash of a limited report is not that of its token', async () => {
  const { api, share, update } = await start();
  const records = newRecordStore(fakeDependencies(api.shards), {
    kind: 'sharedReport',
    encode: utf8,
    decode: fromUtf8,
  });
  const report = await share({ tag: 'advent', allDomains: true });
  const hasPlainHash = async () => {
    const stored = await records.get(report.id, { ...options, consistency: 'linearizable' });
    return JSON.parse(String(stored?.value)).hash === hash('sha256', report.token);
  };
  expect(await hasPlainHash()).toBe(true);
  await update(report, { domain: cafe });
  expect(await hasPlainHash()).toBe(false);
});
