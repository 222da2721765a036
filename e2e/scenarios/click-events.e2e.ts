// SPDX-License-Identifier: Apache-2.0
// These tests contact only the loopback nodes and receivers that they start themselves.
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@shortlink/client';
import { expect, test } from 'vitest';
import { metric } from '../harness/metric.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { userAgents } from '../harness/user-agents.ts';
import { eventually } from '../harness/wait.ts';
import { startReceiver } from '../harness/webhook-receiver.ts';

const timeout = 170_000;
const patienceMs = 60_000;
const url = 'https://example.com/';

/** Returns whether the visitor was redirected. */
async function visit(base: string, code: string, userAgent: string = userAgents.iPhone): Promise<boolean> {
  const init = { redirect: 'manual', headers: { 'user-agent': userAgent }, signal: AbortSignal.timeout(2000) } as const;
  const response = await fetch(`${base}/${code}`, init).catch(() => undefined);
  return response?.status === 302;
}

test(
  'with the default intervals, a receiver has a click within five seconds, and no preview',
  { timeout },
  async () => {
    await using cluster = await TestCluster.start({
      nodes: 1,
      set: ['webhooks.allowedNetworks=127.0.0.1'],
    });
    const { api } = connect({ nodes: [cluster.node(0).api], timeoutMs: patienceMs });
    using receiver = await startReceiver();
    const options = { a: {}, b: { forwardQuery: true } };
    for (const [code, more] of Object.entries(options))
      await api.createLink({
        body: { code, url, creatorId: 'shop', externalId: `Größe-${code}`, reportClicks: true, ...more },
      });
    await api.createLink({ body: { code: 'other', url, creatorId: 'marketing', reportClicks: true } });
    receiver.secret = (await api.createWebhook({ body: { url: receiver.url, creatorId: 'shop' } })).secret;
    const { redirect } = cluster.node(0);
    // The first visit starts the clicks thread, which takes seconds without a bundle.
    await visit(redirect, 'a');
    await eventually('the first event', () => receiver.deliveries.length > 0, patienceMs);

    await visit(redirect, 'a', 'Slackbot-LinkExpanding 1.0 (+https://api.slack.com/robots)');
    await visit(redirect, 'other');
    await visit(redirect, 'b');
    await eventually('the second event', () => receiver.deliveries.length > 1, 5000);
    expect(receiver.deliveries.map(({ data }) => data)).toMatchObject(
      ['a', 'b'].map((subject) => ({
        type: 'link.clicked',
        subject,
        creatorId: 'shop',
        externalId: `Größe-${subject}`,
        clicks: 1,
      })),
    );
    expect(receiver.errors).toEqual([]);
  },
);

test('delivered clicks add up to the statistics, although each node is killed in turn', { timeout }, async () => {
  const set = ['webhooks.allowedNetworks=127.0.0.1', 'counters.flushMs=100'];
  await using cluster = await TestCluster.start({ nodes: 3, shards: 2, set });
  const { api } = connect({ nodes: cluster.nodes.map((node) => node.api), timeoutMs: patienceMs });
  using receiver = await startReceiver();
  receiver.secret = (await api.createWebhook({ body: { url: receiver.url, types: ['link.clicked'] } })).secret;
  const codes = Array.from('09AZagmz', (first) => `${first}-link`);
  for (const code of codes) await api.createLink({ body: { code, url, reportClicks: true } });

  const visiting = new AbortController();
  const visitors = cluster.nodes.map(async ({ redirect }) => {
    let redirected = 0;
    for (let i = 0; i < 5000 && !visiting.signal.aborted; i++) {
      if (await visit(redirect, codes[i % codes.length] ?? '')) redirected++;
      await sleep(30);
    }
    return redirected;
  });
  for (const i of cluster.nodes.keys()) {
    const isCounting = async () => (await metric(cluster.node(i), 'shortlink_node_counts_committed_total')) > 20;
    await eventually('committed clicks', isCounting, patienceMs);
    await cluster.node(i).kill();
    await api.updateLink({ code: codes[i] ?? '', body: { title: 'The others have a leader' } });
    await cluster.node(i).startUntilReady();
  }
  visiting.abort();
  const redirected = (await Promise.all(visitors)).reduce((a, b) => a + b);

  const delivered = (code: string): number =>
    [...new Map(receiver.deliveries.map(({ id, data }) => [id, data])).values()]
      .filter(({ subject }) => subject === code)
      .reduce((sum, { clicks = 0 }) => sum + clicks, 0);
  const differences = async () =>
    Promise.all(codes.map(async (code) => (await api.getClicks({ code })).total - delivered(code)));
  await expect.poll(differences, { timeout: patienceMs }).toEqual(codes.map(() => 0));
  expect(codes.map(delivered).reduce((a, b) => a + b)).toBeGreaterThan(redirected / 2);
  expect(receiver.errors).toEqual([]);
});
