// SPDX-License-Identifier: Apache-2.0
// Writes the kinds of data that feature level 7 introduced.
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { createLink, get, getLink, periodAroundToday, post, put } from './api-requests.ts';
import { send } from './questions.ts';
import type { Query } from './questions.ts';

const url = 'https://example.com/';

/** Imports clicks before and after a link changes its campaign, and shares the report of the former campaign. */
export async function writeFormerDestination(node: TestNode, code: string): Promise<Query[]> {
  const utmCampaign = `before-${code}`;
  const at = new Date().toISOString();
  await createLink(node, code, { url: `${url}?utm_campaign=${utmCampaign}`, creatorId: `owner-${code}` });
  await post(node, 'clicks:import', { code, visits: [{ at, count: 4 }] });
  await send(node, { ...getLink(code), method: 'PATCH', body: { url: `${url}?utm_campaign=after` } });
  await post(node, 'clicks:import', { code, visits: [{ at, count: 7 }] });
  await post(node, 'shared-reports', { utmCampaign, title: 'Former campaign' });
  const clicks = `clicks?code=${code}&${periodAroundToday()}`;
  return [get(clicks), get(`${clicks}&utmCampaign=${utmCampaign}`), get(`shared-reports?utmCampaign=${utmCampaign}`)];
}

/** Writes a permanent redirect, a case-insensitive domain with previews, and a link with a derived code. */
export async function writeRedirectSettings(node: TestNode): Promise<Query[]> {
  const host = 'loose.example';
  await put(node, `domains/${host}`, { caseInsensitive: true, previewPage: true });
  await createLink(node, 's1-permanent', { redirectStatus: 308 });
  await createLink(node, 'menu', { domain: host });
  const body = { url: `${url}reused`, creatorId: 'reuser', reuse: true };
  await post(node, 'links', body);
  return [
    getLink('s1-permanent'),
    { visit: 's1-permanent' },
    ...['MENU', 'menu+'].map((visit) => ({ visit, headers: { host } })),
    { method: 'POST', path: '/api/v1/links', body },
  ];
}

/** Blocks one link individually and one by its owner. A preview of unblocking distinguishes them by their cause. */
export async function writeBlockCauses(node: TestNode): Promise<Query[]> {
  const owner = { kind: 'owner', value: 'suspect' };
  for (const code of ['a1-individual', 'a1-matched']) await createLink(node, code, { creatorId: owner.value });
  await post(node, 'links:block', { code: 'a1-individual' });
  await post(node, 'links:blockMatching', owner);
  const body = { ...owner, blocked: false, dryRun: true };
  return [{ visit: 'a1-matched' }, { method: 'POST', path: '/api/v1/links:blockMatching', body }];
}

export const scimGroupName = 'Sales';

export async function writeScimGroup(node: TestNode): Promise<void> {
  const body = { schemas: ['urn:ietf:params:scim:schemas:core:2.0:Group'], displayName: scimGroupName };
  await send(node, { method: 'POST', path: '/scim/v2/Groups', body });
}
