// SPDX-License-Identifier: Apache-2.0
import { connect } from '@shortlink/client';
import { expect, test } from 'vitest';
import { clockEnv } from '../../compat/tools/open-volumes.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { userAgents } from '../harness/user-agents.ts';

const dayMs = 86_400_000;
const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

test('live clicks on both sides of midnight count on their own days', { timeout: 180_000 }, async () => {
  await using cluster = await TestCluster.start({ nodes: 1 });
  const node = cluster.node(0);
  const { api } = connect({ nodes: [node.api] });
  await api.createLink({ body: { code: 'party', url: 'https://example.com/' } });
  const midnightMs = Math.ceil(Date.now() / dayMs + 0.01) * dayMs;
  await cluster.kill();
  const env = clockEnv(midnightMs - 30_000);
  node.start(env);
  await cluster.ready();

  // Visits get their time when their batch is counted, so those of the last moments may count on either day.
  const nodeNowMs = (): number => Date.now() + Number(env['CLOCK_OFFSET_MS']);
  const sent = { before: 0, during: 0, after: 0 };
  while (sent.after < 50) {
    const startMs = nodeNowMs();
    const headers = { 'user-agent': userAgents.iPhone };
    expect((await fetch(`${node.redirect}/party`, { redirect: 'manual', headers })).status).toBe(302);
    sent[nodeNowMs() < midnightMs - 2000 ? 'before' : startMs < midnightMs ? 'during' : 'after']++;
    await new Promise((resolve) => setTimeout(resolve, 40));
  }
  expect(sent.before).toBeGreaterThan(0);

  const [eve, day] = [dayOf(midnightMs - 1), dayOf(midnightMs)];
  const clicksOn = async (from: string, to: string, timeZone = 'UTC') =>
    (await api.getClicks({ code: 'party', from, to, timeZone })).period.clicks;
  const total = sent.before + sent.during + sent.after;
  await expect.poll(async () => clicksOn(eve, day), { timeout: 60_000 }).toBe(total);
  const onEve = await clicksOn(eve, eve);
  expect(onEve).toBeGreaterThanOrEqual(sent.before);
  expect(onEve).toBeLessThanOrEqual(sent.before + sent.during);
  expect(await clicksOn(day, day)).toBe(total - onEve);
  expect(await clicksOn(eve, eve, 'America/New_York')).toBe(total);
  expect(await clicksOn(day, day, 'Asia/Kolkata')).toBe(total);
});
