// SPDX-License-Identifier: Apache-2.0
// These tests contact only loopback servers that they start themselves, both as webhook receivers and as destinations
// for `link check`.
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { expect, onTestFinished, test } from 'vitest';
import { checkpointed } from '../harness/checkpointed.ts';
import { cli } from '../harness/command-line.ts';
import { metric } from '../harness/metric.ts';
import { freePort } from '../harness/ports.ts';
import { root } from '../harness/program.ts';
import { runProgram } from '../harness/run-program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually, staysTrueFor } from '../harness/wait.ts';
import { startReceiver } from '../harness/webhook-receiver.ts';
import type { Receiver } from '../harness/webhook-receiver.ts';

const timeout = 170_000;
const patienceMs = 60_000;
const set = ['events.keepDays=1', 'webhooks.allowedNetworks=127.0.0.1'];
const lag = 'shortlink_node_webhook_lag_seconds';

function clientOf({ nodes }: TestCluster): Api.Methods {
  return connect({ nodes: nodes.map(({ api }) => api), timeoutMs: patienceMs }).api;
}

async function subscribe(api: Api.Methods, receiver: Receiver): Promise<string> {
  const { id, secret } = await api.createWebhook({ body: { url: receiver.url } });
  receiver.secret = secret;
  return id;
}

test(
  'a webhook receives every event in order even if the delivering node is killed',
  { timeout, tags: ['smoke'] },
  async () => {
    await using cluster = await TestCluster.start({ nodes: 3, shards: 2, set });
    const api = clientOf(cluster);
    using healthy = await startReceiver();
    using hanging = await startReceiver();
    hanging.respond = () => undefined;
    const [id, hangingId] = [await subscribe(api, healthy), await subscribe(api, hanging)];
    const codes = Array.from('09AZagmz', (first) => `${first}-link`);
    const urls = Array.from({ length: 30 }, (_, i) => `https://example.com/${i}`);
    for (const code of codes) await api.createLink({ body: { code, url: 'https://example.com/' } });
    await eventually('the first events', () => healthy.deliveries.length >= codes.length, patienceMs);

    // Find the node that delivers the events. It is the only node that reports lag. The test kills it partway through a
    // page of events, while it waits for the receiver's response.
    const lagging = async () =>
      (await Promise.all(cluster.nodes.map(async (node) => metric(node, lag)))).findIndex((seconds) => seconds > 0);
    await eventually('the lag metric', async () => (await lagging()) !== -1, patienceMs);
    const deliverer = cluster.node(await lagging());
    healthy.respond = () => {
      if (healthy.deliveries.length !== 30) return 204;
      deliverer.signal('SIGKILL');
      return undefined;
    };
    await Promise.all(
      codes.map(async (code) => {
        for (const url of urls) await api.updateLink({ code, body: { url } });
      }),
    );

    // Removes duplicate deliveries. A Map keeps each event at the position of its first arrival.
    const distinct = () => [...new Map(healthy.deliveries.map((one) => [one.id, one.data])).values()];
    await eventually('all events', () => distinct().length >= codes.length * (urls.length + 1), patienceMs);
    expect(deliverer.isRunning()).toBe(false);
    for (const code of codes) {
      const received = distinct().filter(({ subject }) => subject === code);
      expect(received.map(({ url }) => url)).toEqual(['https://example.com/', ...urls]);
      expect(received).toEqual((await api.listEvents({ code })).events);
    }
    expect(healthy.deliveries.length).toBeGreaterThan(distinct().length);
    expect([...healthy.errors, ...hanging.errors]).toEqual([]);
    await expect
      .poll(async () => api.getWebhook({ id }), { timeout: patienceMs })
      .toMatchObject({ status: 'active', lagSeconds: 0, lastResult: { ok: true, status: 204 } });
    expect((await api.getWebhook({ id: hangingId })).lagSeconds).toBeGreaterThan(0);
  },
);

test(
  'an HTTPS webhook still delivers events after an upload and a shard split, but a restore pauses it',
  { timeout },
  async ({ skip }) => {
    if (!hasOpenssl()) return skip('openssl is required');
    const folder = mkdtempSync(join(tmpdir(), 'shortlink-webhooks-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    using receiver = await startReceiver(makePair(folder, 'trusted'));
    using untrusted = await startReceiver(makePair(folder, 'untrusted'));
    const env = { NODE_EXTRA_CA_CERTS: join(folder, 'trusted.pem') };
    const store = (name: string): string => pathToFileURL(join(folder, name)).href;
    const stored = [`objectStore.url=${store('objects')}`, 'chunks.checkpointEveryMs=1000'];
    await using cluster = await TestCluster.start({ nodes: 1, shards: 1, env, set: [...set, ...stored] });
    const api = clientOf(cluster);
    const [id, untrustedId] = [await subscribe(api, receiver), await subscribe(api, untrusted)];
    expect((await api.testWebhook({ id: untrustedId })).message).toContain('certificate');
    const subjects = (): string =>
      receiver.deliveries
        .map(({ data }) => data.subject)
        .toSorted()
        .join(' ');

    await api.updateWebhook({ id, body: { paused: true } });
    for (const code of ['a', 'z']) await api.createLink({ body: { code, url: 'https://example.com/' } });
    expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0 });
    expect(await cli(cluster, 'shard', 'split', '1', '--at', 'm', '--force', '--wait')).toMatchObject({ exitCode: 0 });
    await api.updateWebhook({ id, body: { paused: false } });
    await eventually(
      'the uploaded events to be delivered',
      async () => (await api.getWebhook({ id })).lagSeconds === 0,
      patienceMs,
    );
    await checkpointed(cluster, (await api.listShards()).shards.length);
    await cluster.kill();

    const [data, { basePort }] = [join(folder, 'restored'), cluster];
    const options = [...set, `objectStore.url=${store('copy')}`].flatMap((one) => ['--set', one]);
    const target = ['--copy', '--data', data, '--nodes', '1', '--base-port', String(basePort), ...options];
    expect(await runProgram(['cluster', 'rebuild', '--from', store('objects'), ...target])).toMatchObject({
      exitCode: 0,
    });
    await using copy = await TestCluster.start({ data, basePort, nodes: 1, env });
    await clientOf(copy).createLink({ body: { code: 'later', url: 'https://example.com/' } });
    expect(await clientOf(copy).getWebhook({ id })).toMatchObject({ status: 'paused', pauseReason: 'restored' });
    await expect
      .poll(async () => (await cli(copy, 'info')).out, { timeout: patienceMs })
      .toContain(`shortlink webhook resume ${id}`);
    await staysTrueFor(4000, 'the restored cluster delivers no events', () => subjects() === 'a z');
    await clientOf(copy).updateWebhook({ id, body: { paused: false } });
    await eventually('the new event', () => subjects() === 'a later z', patienceMs);
    expect([...untrusted.deliveries, ...untrusted.errors]).toEqual([]);
  },
);

test('the documented examples of webhooks, destination lists and link blocking work', { timeout }, async () => {
  const lists = ['links.allowedDestinations=example.com,127.0.0.1', 'links.blockedDestinations=uploads.example.com'];
  await using cluster = await TestCluster.start({ nodes: 1, set: [...set, ...lists] });
  const port = String(await freePort());
  const created = await cli(cluster, 'webhook', 'create', `http://127.0.0.1:${port}/`, '--output', 'json');
  const { id, secret } = JSON.parse(created.out) as Api.CreatedWebhook;
  const [, source = ''] = /```js\n(.*?)```/s.exec(readFileSync(join(root, 'docs/webhooks.md'), 'utf8')) ?? [];
  const env = { ...process.env, PORT: port, WEBHOOK_SECRET: secret };
  const receiver = spawn(process.execPath, ['--input-type=module', '--eval', source], { env, cwd: join(root, 'e2e') });
  onTestFinished(() => void receiver.kill());
  let printed = '';
  receiver.stdout.on('data', (data: Buffer) => (printed += data.toString()));
  await cli(cluster, 'link', 'create', `http://127.0.0.1:${port}/`, '--code', 'hello');
  await eventually('the event', () => printed.includes('link.created hello'), patienceMs);
  expect(await cli(cluster, 'webhook', 'test', id)).toMatchObject({ exitCode: 0, out: 'delivered: HTTP 204' });

  const check = await cli(cluster, 'link', 'check', '--allow-network', '127.0.0.1', '--output', 'json');
  expect(JSON.parse(check.out)).toMatchObject({ links: 1, problems: [{ status: 'unknown', detail: 'HTTP 400' }] });
  expect((await cli(cluster, 'link', 'create', 'https://uploads.example.com/')).err).toContain('is blocked by');
  expect((await cli(cluster, 'link', 'block', 'hello')).out).toBe('blocked hello');
  expect((await cli(cluster, 'link', 'delete', 'hello')).err).toContain('blocked');
  expect((await cli(cluster, 'link', 'unblock', 'hello')).out).toBe('unblocked hello');
  expect((await cli(cluster, 'link', 'create', 'https://example.org/')).err).toContain('links.allowedDestinations');
});

test(
  'if webhooks.allowedNetworks is not set, a node rejects a webhook to a loopback receiver',
  { timeout },
  async () => {
    await using cluster = await TestCluster.start({ nodes: 1, set: ['events.keepDays=1'] });
    const api = clientOf(cluster);
    using receiver = await startReceiver();
    await expect(subscribe(api, receiver)).rejects.toThrow('webhooks.allowedNetworks');
    expect((await api.listWebhooks()).webhooks).toEqual([]);
  },
);

test(
  'a rejected event holds back only its link, also after a restart, and no log has the header',
  { timeout },
  async () => {
    await using cluster = await TestCluster.start({ nodes: 1, set: [...set, 'log.level=debug'] });
    const api = clientOf(cluster);
    using receiver = await startReceiver();
    const id = await subscribe(api, receiver);
    await api.updateWebhook({ id, body: { authorization: 'Bearer hidden-token' } });
    receiver.respond = () => (receiver.deliveries.at(-1)?.data.subject === 'a' ? 404 : 204);
    const has = (type: string, code: string): boolean =>
      receiver.deliveries.some((one) => one.type === type && one.data.subject === code);
    await api.createLink({ body: { code: 'a', url: 'https://example.com/' } });
    await api.deleteLink({ code: 'a' });
    await expect.poll(async () => api.getWebhook({ id }), { timeout: patienceMs }).toMatchObject({ failingLinks: 1 });
    await cluster.node(0).kill();
    await cluster.node(0).startUntilReady();
    await api.createLink({ body: { code: 'b', url: 'https://example.com/' } });
    await eventually('the event of another link', () => has('link.created', 'b'), patienceMs);
    expect(has('link.deleted', 'a')).toBe(false);
    receiver.respond = () => 204;
    await eventually('the held event', () => has('link.deleted', 'a'), patienceMs);
    expect(cluster.node(0).log).toContain('audit event');
    expect(cluster.node(0).log).not.toContain('hidden-token');
  },
);
