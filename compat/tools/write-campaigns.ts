// SPDX-License-Identifier: Apache-2.0
// Writes the kinds of data that feature level 6 introduced.
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { createLink, get, getLink, periodAroundToday, post, put } from './api-requests.ts';
import { send } from './questions.ts';
import type { Query } from './questions.ts';

const url = 'https://example.com/';

/** Writes bans, a restricted domain and an auditor's key, and returns the requests that they allow or reject. */
export async function writeRestrictions(node: TestNode): Promise<Query[]> {
  await put(node, 'bans/host/banned.example');
  await put(node, 'bans/owner/spammer');
  await put(node, 'domains/restricted.example', { creators: ['team:*'], reservedCodes: ['jobs'] });
  const request = { method: 'POST', path: '/api/v1/api-keys', body: { name: 'auditor', role: 'auditor' } };
  const { token } = (await send(node, request)) as { readonly token: string };
  const headers = { authorization: `Bearer ${token}` };
  return [
    { ...get('bans'), headers },
    { method: 'POST', path: '/api/v1/links', body: { url }, headers },
    { method: 'POST', path: '/api/v1/links', body: { url: 'https://banned.example/' } },
  ];
}

/** Writes a UTM preset, a QR code design, an A/B test, and a link that expires soon and then keeps its fields. */
export async function writeCampaign(node: TestNode): Promise<Query[]> {
  await put(node, 'utm-presets/Newsletter', { source: 'newsletter', medium: 'email' });
  const colors = { color: '#0a705a', background: '#ffffff', transparent: false };
  await put(node, 'qr-design', {
    ...colors,
    pixels: 512,
    millimeters: 30,
    correction: 'M',
    logo: '',
    domainLogo: true,
  });
  await createLink(node, 'r1-tested', { rules: [{ percent: 30, url: `${url}b` }] });
  await createLink(node, 'r1-retained', { title: 'Expired', expiresAt: new Date(Date.now() + 10_000) });
  return [
    get('utm-presets'),
    get('qr-design'),
    getLink('r1-tested'),
    getLink('r1-retained'),
    get('links:history?code=r1-retained'),
    { visit: 'r1-retained' },
  ];
}

/** Imports clicks for a new link, and shares its report. No query visits the link, so its counts stay constant. */
export async function writeSharedClicks(node: TestNode, code: string): Promise<Query[]> {
  await createLink(node, code, { url: `${url}?utm_campaign=spring`, creatorId: `owner-${code}` });
  const at = new Date().toISOString();
  const visits = [
    { at, count: 5, country: 'DE', referrer: 'https://news.example/a' },
    { at, count: 3, country: 'FR' },
  ];
  await post(node, 'clicks:import', { code, visits });
  const request = { method: 'POST', path: '/api/v1/shared-reports', body: { code } };
  const { token } = (await send(node, request)) as { readonly token: string };
  const period = periodAroundToday();
  return [
    get(`clicks?code=${code}&${period}&country=DE&timeZone=Asia/Kolkata`),
    get(`clicks?creatorId=owner-${code}&${period}`),
    get(`shared-reports?code=${code}`),
    { method: 'POST', path: `/api/v1/shared-reports:read?${period}`, body: { token } },
  ];
}

/** The `active` attribute of each SCIM account, by its `externalId`. */
export const scimAccounts: Readonly<Record<string, boolean>> = { ann: true, kim: false };

/** Provisions the SCIM accounts. There are no queries for them, because SCIM needs a running identity provider. */
export async function writeScimUsers(node: TestNode): Promise<void> {
  const schemas = ['urn:ietf:params:scim:schemas:core:2.0:User'];
  for (const [externalId, active] of Object.entries(scimAccounts)) {
    const body = { schemas, userName: `${externalId}@example.com`, externalId, active };
    await send(node, { method: 'POST', path: '/scim/v2/Users', body });
  }
}
