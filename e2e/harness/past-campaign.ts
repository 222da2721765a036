// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import type { Api } from '@shortlink/client';
import type { TestNode } from './test-node.ts';
import { userAgents } from './user-agents.ts';
import { eventually } from './wait.ts';

const code = 'poster';
const report = { utmCampaign: 'spring', title: 'Spring sale' };
const url = `https://example.com/?utm_campaign=${report.utmCampaign}`;
/** It inherits the campaign of `url`. */
const rule = { languages: ['de'], url: 'https://example.com/de' };
const expiredUrl = 'https://example.com/over';
const period = { clicks: 1, fallbacks: 1 };

/**
 * Writes a link with a click on a former rule and a fallback visit, and shares the campaign that it had then.
 * @returns the token of the shared report
 */
export async function writePastCampaign(api: Api.Methods, { redirect }: TestNode): Promise<string> {
  await api.createLink({ body: { code, url, rules: [rule], maxVisits: 1, confirmVisit: false, expiredUrl } });
  const headers = { 'user-agent': userAgents.chrome, 'accept-language': 'de' };
  for (const location of [rule.url, expiredUrl]) {
    const response = await fetch(`${redirect}/${code}`, { redirect: 'manual', headers });
    assert.equal(response.headers.get('location'), location);
  }
  await eventually('both visits to be counted', async () => {
    const { clicks, fallbacks } = (await api.getClicks({ code })).period;
    return clicks === period.clicks && fallbacks === period.fallbacks;
  });
  await api.updateLink({ code, body: { url: 'https://example.com/?utm_campaign=summer', rules: [] } });
  return (await api.createSharedReport({ body: report })).token;
}

export async function expectPastCampaign(api: Api.Methods, token: string): Promise<void> {
  const destinations = [{ name: rule.url, clicks: period.clicks, former: true }];
  assert.partialDeepStrictEqual(await api.getClicks({ code }), { period, destinations });
  // Naming the link avoids waiting for the search index.
  assert.partialDeepStrictEqual(await api.readSharedReport({ codes: [code], body: { token } }), { ...report, period });
}
