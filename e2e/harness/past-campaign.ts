// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import type { Api } from '@shortlink/client';
import type { TestNode } from './test-node.ts';
import { userAgents } from './user-agents.ts';
import { eventually } from './wait.ts';

const code = 'poster';
const report = { utmCampaign: 'spring', title: 'Spring sale' };
const url = `https://example.com/?utm_campaign=${report.utmCampaign}`;
const expiredUrl = 'https://example.com/over';
const period = { clicks: 1, fallbacks: 1 };

/**
 * Writes a link whose former destination has a click and a fallback visit, and shares the campaign of that destination.
 * @returns the token of the shared report
 */
export async function writePastCampaign(api: Api.Methods, { redirect }: TestNode): Promise<string> {
  await api.createLink({ body: { code, url, maxVisits: 1, expiredUrl } });
  const headers = { 'user-agent': userAgents.chrome };
  for (const location of [url, expiredUrl]) {
    const response = await fetch(`${redirect}/${code}`, { redirect: 'manual', headers });
    assert.equal(response.headers.get('location'), location);
  }
  await eventually('both visits to be counted', async () => {
    const { clicks, fallbacks } = (await api.getClicks({ code })).period;
    return clicks === period.clicks && fallbacks === period.fallbacks;
  });
  await api.updateLink({ code, body: { url: 'https://example.com/?utm_campaign=summer' } });
  return (await api.createSharedReport({ body: report })).token;
}

export async function expectPastCampaign(api: Api.Methods, token: string): Promise<void> {
  const destinations = [{ name: url, clicks: period.clicks, former: true }];
  assert.partialDeepStrictEqual(await api.getClicks({ code }), { period, destinations });
  // Naming the link avoids waiting for the search index.
  assert.partialDeepStrictEqual(await api.readSharedReport({ codes: [code], body: { token } }), { ...report, period });
}
