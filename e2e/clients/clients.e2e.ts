// SPDX-License-Identifier: Apache-2.0
// Runs the examples of docs/other-languages.md with generated clients, and the TypeScript client in Bun and Deno.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { operations } from '@shortlink/api/resources/all.ts';
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { hasGo, hasPython, installRuntime } from '../../tools/ci/client-tools.ts';
import { compileClient } from '../../tools/package/client.ts';
import { freePort } from '../harness/ports.ts';
import { root } from '../harness/program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { userAgents } from '../harness/user-agents.ts';
import { eventually } from '../harness/wait.ts';
import { generateGo, generatePython, run } from './testing/generated-clients.ts';
import type { Command, Programs } from './testing/generated-clients.ts';
import { startLossyProxy } from './testing/lossy-proxy.ts';
import { partialUpdates } from './testing/partial-updates.ts';

const token = 'admin-token-of-the-client-tests-0123456789';
const directory = mkdtempSync(join(tmpdir(), 'shortlink-clients-'));
const languages = [
  { language: 'go', isAvailable: hasGo, generate: generateGo, yes: 'true' },
  { language: 'python', isAvailable: hasPython, generate: generatePython, yes: 'True' },
];
const generated = new Map<string, Programs>();
let cluster: TestCluster;
let node: TestNode;
let api: Api.Methods;

async function startNode(): Promise<void> {
  const tokenFile = join(directory, 'token');
  writeFileSync(tokenFile, token);
  const set = [`auth.adminTokenFile=${tokenFile}`, 'events.keepDays=1', 'webhooks.allowedNetworks=127.0.0.1'];
  cluster = await TestCluster.start({ nodes: 1, set });
  node = cluster.node(0);
  api = connect({ nodes: [node.api], token, timeoutMs: 60_000 }).api;
  await api.createLink({ body: { code: 'docs/menü', url: 'https://example.com/menu' } });
  await fetch(`${node.redirect}/docs/menü`, { redirect: 'manual', headers: { 'user-agent': userAgents.chrome } });
  await eventually('the click', async () => (await api.getClicks({ code: 'docs/menü' })).total === 1);
}

beforeAll(async () => {
  const generating = languages
    .filter(({ isAvailable }) => isAvailable)
    .map(async ({ language, generate }) => generated.set(language, await generate(join(directory, language))));
  // Wait for all of them, so that a failure leaves no node running.
  for (const result of await Promise.allSettled([startNode(), ...generating]))
    if (result.status === 'rejected') throw result.reason;
}, 900_000);

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true });
});

function example(language: string, name: string, env: Command['env'] = {}, ...args: readonly string[]): Command {
  const command = defined(generated.get(language), language)(name);
  const defaults = { SHORTLINK_API: node.api, SHORTLINK_GRPC: node.grpc, SHORTLINK_TOKEN: token };
  return { ...command, args: [...command.args, ...args], env: { ...command.env, ...defaults, ...env } };
}

test('a node serves the document from which the clients were generated', async () => {
  expect(await api.getDescription()).toEqual(JSON.parse(readFileSync(join(root, 'api/openapi.json'), 'utf8')));
});

test('the error for a list without a creator names the search', async () => {
  const response = await fetch(`${node.api}/api/v1/links`, { headers: { authorization: `Bearer ${token}` } });
  const detail = expect.stringContaining('GET /api/v1/links:search');
  expect(await response.json()).toMatchObject({ status: 422, field: 'creatorId', detail });
});

test('every PATCH operation is among the tested edits', () => {
  const patches = Object.entries(operations).flatMap(([id, { method }]) => (method === 'PATCH' ? [id] : []));
  expect(Object.keys(partialUpdates)).toEqual(expect.arrayContaining(patches));
});

describe.for(languages)('a generated $language client', ({ language, isAvailable, yes }) => {
  test.skipIf(!isAvailable)('creates, retries, edits, pages, and reads errors and statistics', async () => {
    const key = await api.createApiKey({ body: { name: language, role: 'contributor' } });
    using proxy = await startLossyProxy(node.api);
    const env = { SHORTLINK_API: proxy.url, SHORTLINK_TOKEN: key.token };
    const lines = (await run(example(language, 'links', env, 'docs/menü'))).split(/\r?\n/);

    expect(proxy.keys).toEqual([expect.any(String), proxy.keys[0], proxy.keys[0]]);
    const { links } = await api.listLinks({ creatorId: language });
    expect(links).toHaveLength(3);
    expect(links[0]).toMatchObject({ title: 'Invoice 17', hasPassword: true });
    expect(links[0]).not.toHaveProperty('maxVisits');
    expect(lines.slice(0, 7)).toEqual([
      `Invoice 17 has a password: ${yes}`,
      'rejected not a URL: url',
      ...links.map(({ url }) => url),
      'clicks on docs/menü: 1',
      expect.stringMatching(/^\W?\w+(?:,\w+)+$/),
    ]);

    expect(await run(example(language, 'links', env, 'missing'))).toMatch(/\nmissing does not exist\n$/);
    const unauthenticated = run(example(language, 'links', { SHORTLINK_TOKEN: 'wrong' }, 'missing'));
    await expect(unauthenticated).rejects.toThrow('/problems/unauthenticated');
  });

  test.skipIf(!isAvailable)('changes only the fields that an edit names', async () => {
    const edits = [];
    for (const [operation, { create, read, changes, request }] of Object.entries(partialUpdates)) {
      const id = await create(api, `${language}-${operation.toLowerCase()}`);
      const { tag } = operations[operation as keyof typeof operations];
      const line = JSON.stringify({ operation, tag, ...(request?.(id, changes) ?? { path: [id], body: changes }) });
      edits.push({ operation, line, changes, before: await read(api, id), readAgain: async () => read(api, id) });
    }
    const responses = await run(example(language, 'edit'), { input: edits.map(({ line }) => line).join('\n') });

    expect(responses.trim().split('\n')).toEqual(edits.map(() => expect.stringMatching(/^20[04]\b/)));
    const unstable = { revision: undefined, updatedAt: undefined, lagSeconds: undefined };
    for (const { operation, changes, before, readAgain } of edits) {
      expect.soft(before, operation).not.toMatchObject(changes);
      expect.soft({ ...(await readAgain()), ...unstable }, operation).toEqual({ ...before, ...changes, ...unstable });
    }
  });

  test.skipIf(!isAvailable)('verifies the requests of a webhook', async () => {
    const port = await freePort();
    const url = `http://127.0.0.1:${port}/`;
    const { id, secret } = await api.createWebhook({ body: { url } });
    const { file, args, env } = example(language, 'webhook', { PORT: String(port), WEBHOOK_SECRET: secret });
    const receiver = spawn(file, args, { env: { ...process.env, ...env }, stdio: ['ignore', 'pipe', 'ignore'] });
    onTestFinished(async () => {
      await api.deleteWebhook({ id });
      receiver.kill();
    });
    let output = '';
    receiver.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
    await eventually('a test event to be accepted', async () => (await api.testWebhook({ id })).ok);

    const event = { type: 'link.created', timestamp: new Date().toISOString(), data: { subject: 'unsigned' } };
    const headers = {
      'webhook-id': 'a',
      'webhook-timestamp': String(Math.floor(Date.now() / 1000)),
      'webhook-signature': `v1,${Buffer.alloc(32).toString('base64')}`,
    };
    expect((await fetch(url, { method: 'POST', headers, body: JSON.stringify(event) })).status).toBe(400);
    await api.createLink({ body: { code: `${language}-café`, url: 'https://example.com/' } });
    await expect.poll(() => output).toBe(`link.created ${language}-café\n`);
  });
});

test.skipIf(!hasPython)('a generated Python client reads a value of a later release', async () => {
  const [link] = (await api.searchLinks({ q: 'menü' })).links;
  const program = [
    'import json, sys',
    'from shortlink_client.models import FoundLink',
    'print(FoundLink.from_dict(json.load(sys.stdin)).status)',
  ];
  const input = JSON.stringify({ ...link, status: 'archived' });
  expect(await run({ ...example('python', ''), args: ['-c', program.join('\n')] }, { input })).toBe('archived\n');
});

test.skipIf(!hasPython)('a generated Python client creates a link and reads an error over gRPC', async () => {
  expect(await run(example('python', 'grpc_links'))).toBe('https://example.com/grpc\nNOT_FOUND notFound\n');
});

describe.for(['bun', 'deno'] as const)('the TypeScript client in %s', (runtime) => {
  const library = join(directory, runtime, 'index.js');
  const succeeded = { publish: 'ok', addToSeries: 'ok', createLink: 'ok', append: 'ok', watch: 'ok' };
  let file: string;

  beforeAll(async () => {
    file = await installRuntime(runtime);
    compileClient(root, join(directory, runtime));
  }, 900_000);

  async function outcomes(name: string, firstPort: number): Promise<unknown> {
    const flags = runtime === 'deno' ? ['--no-config', '--allow-net=127.0.0.1', '--allow-env', '--allow-read'] : [];
    const script = join(import.meta.dirname, 'testing/programs/failover.js');
    const args = [
      'run',
      ...flags,
      script,
      pathToFileURL(library).href,
      name,
      `http://127.0.0.1:${firstPort}`,
      node.api,
    ];
    const env = { SHORTLINK_TOKEN: token, DO_NOT_TRACK: '1', DENO_NO_UPDATE_CHECK: '1' };
    return JSON.parse(await run({ file, args, env }));
  }

  test('fails over if a node refuses the connection', async () => {
    expect(await outcomes(`${runtime}-refused`, await freePort())).toEqual(succeeded);
  });

  test('repeats only idempotent calls if a node closes the connection after the request', async () => {
    await using server = createServer((socket) => socket.once('data', () => socket.destroy()));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const unknown = { publish: 'TypeError', addToSeries: 'TypeError' };
    expect(await outcomes(`${runtime}-closed`, port)).toEqual({ ...succeeded, ...unknown });
  });
});
