// SPDX-License-Identifier: Apache-2.0
// Asks the console's main questions about the demo data through the console, the CLI and the API. The node holds every
// default, so all three give the same answer without flags.
import type { Api } from '@shortlink/client';
import type { Page } from 'playwright-core';
import { beforeEach, expect, test } from 'vitest';
import { runCli } from '../../node/src/cli/testing/fake-io.ts';
import { eventually } from '../harness/wait.ts';
import { adminToken, useSite } from './testing/site.ts';
import { expectCodes, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true, demo: true });
const patienceMs = 120_000;

beforeEach(async () => {
  await eventually('the demo data', () => /^ready$/m.test(site.cluster.output), patienceMs);
  // This is the last code that the demo requests.
  const hasRequests = async (): Promise<boolean> =>
    (await site.api.listAttention({ view: 'all' })).entries.some(
      (one) => one.code === 'demo-doc' && one.visitors === 8,
    );
  await eventually('its requests', hasRequests, patienceMs);
}, 2 * patienceMs);

async function open(route: string): Promise<Page> {
  const page = await site.open(route, { timezoneId: 'UTC' });
  await signIn(page, adminToken);
  return page;
}

async function cli<T>(line: string, ...more: string[]): Promise<T> {
  const environment = { SHORTLINK_API: site.cluster.node(0).api, SHORTLINK_TOKEN: adminToken };
  const { out, err, exitCode } = await runCli([...line.split(' '), ...more, '--output', 'json'], environment);
  expect(exitCode, err).toBe(0);
  return JSON.parse(out) as T;
}

const codesOf = (items: readonly { readonly code: string }[]): string[] => items.map(({ code }) => code);

/** Returns the first complete answer. The console abandons a request when it repeats it, and its body is then lost. */
async function answerTo<Body>(page: Page, part: string): Promise<Body> {
  const request = await page.waitForEvent(
    'requestfinished',
    async (one) => one.url().includes(part) && (await one.response())?.ok() === true,
  );
  return (await (await request.response())?.json()) as Body;
}

test('which links does an owner have, including the expired ones?', async () => {
  const { creatorId } = await site.api.getLink({ code: 'demo-download-1' });
  const { links } = await site.api.searchLinks({ creatorId });
  expect(links.map(({ status }) => status)).toContain('expired');
  expect(codesOf((await cli<Api.SearchPage>('link search --creator-id', creatorId)).links)).toEqual(codesOf(links));
  await expectCodes(await open(`/?creator=${encodeURIComponent(creatorId)}`), codesOf(links));
});

test.each([
  { whose: 'all links', route: '', flags: '', query: {} },
  {
    whose: 'an owner',
    route: '&creator=team:sample-marketing',
    flags: ' --creator-id team:sample-marketing',
    query: { creatorId: 'team:sample-marketing' },
  },
])('how many clicks had $whose last month, the month before, and in all?', async ({ route, flags, query }) => {
  await site.api.transferLink({ body: { code: 'demo-webinar', creatorId: 'team:sample-marketing' } });
  const links = [{ code: 'imported', url: 'https://example.com/', clicks: 1520, creatorId: 'team:sample-marketing' }];
  await site.api.importLinks({ body: { links } });
  const period = new Date(new Date().setUTCDate(0)).toISOString().slice(0, 7);
  const figuresOf = (stats: Api.ClickStats) => [stats.period.clicks, stats.previous?.clicks, stats.total];

  const stats = await site.api.getClicks({ ...query, period, includePrevious: true });
  expect(stats.importedClicks).toBeGreaterThanOrEqual(1520);
  expect(figuresOf(await cli(`link stats --period ${period} --previous${flags}`))).toEqual(figuresOf(stats));
  const page = await open(`/overview?days=last-month&tz=UTC${route}`);
  const shown = async (label: string): Promise<number> => {
    const figure = page.locator('.click-figures > div', {
      has: page.getByRole('term').getByText(label, { exact: true }),
    });
    return Number.parseInt((await figure.getByRole('definition').first().innerText()).replaceAll(',', ''), 10);
  };
  expect([await shown('Clicks'), await shown('Previous period'), await shown('All time')]).toEqual(figuresOf(stats));
});

test('which links need attention?', async () => {
  const { entries } = await site.api.listAttention({});
  expect(codesOf(entries)).toContain('demo-meetpu');
  expect(codesOf((await cli<Api.AttentionList>('attention list')).entries)).toEqual(codesOf(entries));
  const page = await site.open('/');
  const response = answerTo<Api.AttentionList>(page, '/api/v1/attention');
  await signIn(page, adminToken);
  expect(codesOf((await response).entries)).toEqual(codesOf(entries));
});

test('is a link from today unused?', async () => {
  await site.api.createLink({ body: { code: 'today', url: 'https://example.com/' } });
  const unusedSince = new Date(Date.now() - 90 * 86_400_000).toISOString().slice(0, 10);
  const query = { q: 'today', unusedSince };
  expect(codesOf((await site.api.searchLinks({ ...query, omitNew: false })).links)).toEqual(['today']);
  expect((await site.api.searchLinks(query)).links).toEqual([]);
  expect((await cli<Api.SearchPage>('link search today --unused-since', unusedSince)).links).toEqual([]);
  const page = await site.open(`/?q=today&unused=${unusedSince}`, { timezoneId: 'UTC' });
  const response = answerTo<Api.SearchPage>(page, 'unusedSince=');
  await signIn(page, adminToken);
  expect((await response).links).toEqual([]);
});
