// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { hash } from 'node:crypto';
import type { Methods, NewSharedReport } from '@shortlink/client/api.gen.ts';
import { expect, test, vi } from 'vitest';
import { newAuthenticator } from '../../auth/authenticator.ts';
import { certificatePrincipal } from '../../auth/principal-resolver.ts';
import { parseTokens } from '../../auth/tokens-file.ts';
import { adminToken } from '../../testing/api-fixture.ts';
import { email, startPeople } from '../../testing/people-fixture.ts';
import { reportWithRandomToken, storeRecorded } from '../../testing/recorded-people.ts';
import { identityOf } from './shared-report-handlers.ts';

const ofTeam = { allLinks: true, creatorId: 'team:sales' };

async function tokensOf(client: Methods): Promise<readonly (string | undefined)[]> {
  return (await client.listSharedReports({ includeTokens: true })).reports.map(({ token }) => token);
}

async function startWithReport() {
  const people = await startPeople();
  await people.admin.setTeam({ name: 'sales', body: {} });
  const invitation = await people.invite('editor');
  const ann = await people.accept(invitation);
  const report = await ann.createSharedReport({ body: ofTeam });
  return { ...people, ann, annId: invitation.userId, report };
}

test('the creator of a report gets its token again, and no other caller, list, export or event has it', async () => {
  const { api, admin, ann, annId, report, using } = await startWithReport();
  expect(await tokensOf(ann)).toEqual([report.token]);
  expect(await tokensOf(using(await ann.createPersonalKey({ body: { name: 'laptop' } })))).toEqual([report.token]);
  expect(await tokensOf(admin)).toEqual([undefined]);
  for (const role of ['admin', 'auditor', 'editor'] as const) {
    const key = await admin.createApiKey({ body: { name: 'Ann', role, creatorId: `user:${annId}` } });
    expect(await tokensOf(using(key))).toEqual([undefined]);
  }
  await admin.createLink({ body: { url: 'https://example.com/', creatorId: ofTeam.creatorId } });
  const exported = await fetch(`${api.origin}/api/v1/links:export`, {
    headers: { authorization: `Bearer ${adminToken}` },
  });
  expect(exported.status).toBe(200);
  const responses = JSON.stringify([
    await ann.listSharedReports({}),
    await admin.getUserIntegrations({ id: annId }),
    await admin.updateSharedReport({ id: report.id, body: { takeOver: true } }),
    await admin.listSharedReports({ includeTokens: true }),
    await admin.listEvents({}),
    await admin.exportClicks({}),
    await exported.text(),
  ]);
  expect(responses).not.toContain(report.token.slice(-64));
});

test('neither a creator who may no longer share nor their successor gets the token', async () => {
  const { admin, ann, annId, report, accept, read } = await startWithReport();
  await admin.updateSharedReport({ id: report.id, body: { takeOver: true } });
  await admin.updateUser({ id: annId, body: { role: 'viewer' } });
  expect(await tokensOf(ann)).toEqual([undefined]);
  await admin.deleteUser({ id: annId });
  const successor = await accept(await admin.inviteUser({ body: { email, name: 'Ann', role: 'admin', adopt: true } }));
  expect(await tokensOf(successor)).toEqual([undefined]);
  expect(await read(report)).toBe(200);
});

test('concurrent first reports use one key, and a signed token does not get those of its issuer', async () => {
  const { api, admin, using } = await startPeople();
  const body = { tag: 'a', creatorId: 'bob' };
  const reports = await Promise.all([admin.createSharedReport({ body }), admin.createSharedReport({ body })]);
  expect(new Set(await tokensOf(admin))).toEqual(new Set(reports.map(({ token }) => token)));
  const signed = using(await admin.issueToken({ body: { grants: ['read owner=bob', 'write owner=bob'] } }));
  const recover = vi.spyOn(api.sharedReports.tokens, 'recover');
  expect(await tokensOf(signed)).toEqual([undefined, undefined]);
  // Otherwise, all callers without an identity would derive the same tokens.
  expect(recover).not.toHaveBeenCalled();
});

test('a client certificate identifies no creator, because all certificates have one principal', () => {
  expect(identityOf(certificatePrincipal)).toBeUndefined();
});

test('a static token does not get the reports of another one with the same name', async () => {
  const tokens = parseTokens(`
    api ${hash('sha256', 'sender')} app
    api ${hash('sha256', 'successor')} app
    limited ${hash('sha256', 'reader')} app | read owner=bob
  `);
  const { using } = await startPeople({ authenticator: newAuthenticator(() => tokens) });
  const sender = using({ token: 'sender' });
  const report = await sender.createSharedReport({ body: { tag: 'a', creatorId: 'bob' } });
  expect(await tokensOf(sender)).toEqual([report.token]);
  for (const token of ['reader', 'successor']) expect(await tokensOf(using({ token })), token).toEqual([undefined]);
});

test('a report without a title does not name its team to readers', async () => {
  const { browser, report } = await startWithReport();
  expect(JSON.stringify(await browser().readSharedReport({ body: { token: report.token } }))).not.toContain('sales');
  expect(report.title).toBeUndefined();
});

test('a recorded report with a random token works, but its token cannot be shown again', async () => {
  const { api, admin, read } = await startPeople();
  await storeRecorded(api.shards, reportWithRandomToken.rows);
  expect(await tokensOf(admin)).toEqual([undefined]);
  expect(await read(reportWithRandomToken)).toBe(200);
});

test('a report has the brand of the domain of its links, or the one that its sender chose among them', async () => {
  const agency = { organization: 'Agency', logo: 'data:image/png;base64,AAAA' };
  const cafe = { organization: 'Café', accentColor: '#1d5fd1' };
  const { admin, using } = await startPeople({ brand: agency });
  await admin.putDomain({ domain: 'cafe.example', body: { aliases: ['www.cafe.example'] } });
  await admin.updateDomainSite({ domain: 'cafe.example', body: cafe });
  const url = 'https://example.com/';
  await admin.createLink({ body: { code: 'own', url, tags: ['both', 'own'] } });
  await admin.createLink({ body: { code: 'menu@cafe.example', url: `${url}?utm_campaign=lunch`, tags: ['both'] } });
  const brandOf = async (body: NewSharedReport) => {
    const { token } = await admin.createSharedReport({ body: { ...body, allDomains: true } });
    const { organization, logo, accentColor } = await admin.readSharedReport({ body: { token } });
    return { organization, logo, accentColor };
  };
  expect(await brandOf({ code: 'menu@cafe.example' })).toEqual(cafe);
  expect(await brandOf({ utmCampaign: 'lunch' })).toEqual(cafe);
  for (const tag of ['both', 'own']) expect(await brandOf({ tag })).toEqual(agency);
  expect(await brandOf({ tag: 'both', brandDomain: 'WWW.cafe.example' })).toEqual(cafe);
  expect(await brandOf({ utmCampaign: 'lunch', brandDomain: 'default' })).toEqual(agency);
  for (const subject of [{ tag: 'own' }, { code: 'own' }])
    await expect(brandOf({ ...subject, brandDomain: 'cafe.example' })).rejects.toThrow('no link of this report');
  const member = using(await admin.createApiKey({ body: { name: 'bob', role: 'member', creatorId: 'bob' } }));
  expect(await member.getDomainBrand({ domain: 'cafe.example' })).toEqual(cafe);
});

test('a report cannot name an invalid owner', async () => {
  const { admin } = await startPeople();
  await expect(admin.createSharedReport({ body: { tag: 'a', creatorId: 'a\nb' } })).rejects.toThrow(
    'control character',
  );
});
