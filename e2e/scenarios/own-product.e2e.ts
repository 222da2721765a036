// SPDX-License-Identifier: Apache-2.0
// Runs the commands of docs/own-product.md in a shell, against a loopback node and a temporary PostgreSQL server.
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { connect } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { expect, onTestFinished, test } from 'vitest';
import { Processes } from '../../bench/src/machine/processes.ts';
import { startPostgres } from '../../bench/src/postgres/postgres-server.ts';
import { startLoopback } from '../../node/src/adapters/outbound/testing/loopback.ts';
import { root, shortlink } from '../harness/program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { userAgents } from '../harness/user-agents.ts';

const guide = readFileSync(join(root, 'docs/own-product.md'), 'utf8');
const adminToken = 'the-admin-token-of-the-guide-0123456789';
const patience = { timeout: 60_000, interval: 500 };

const oldTable = `
  CREATE TABLE links (code text, domain text, url text, customer text,
    created_at timestamptz DEFAULT '2024-03-04 05:06:07.891+00', expires_at timestamptz, deleted_at timestamptz);
  INSERT INTO links (code, domain, url, customer) VALUES
    ('menu', 'go.acme.example', 'https://acme.example/menu', 'acme'),
    ('event', 'go.acme.example', 'https://acme.example/event', 'acme'),
    ('flyer', 'go.acme.example', 'https://acme.example/flyer', 'acme'),
    ('invoice', 'go.acme.example', 'https://login.bad.example/', 'acme'),
    ('menu', 'go.globex.example', 'https://phishing.example/', 'globex');`;
const laterWrites = `
  UPDATE links SET url = 'https://acme.example/new-menu' WHERE code = 'menu' AND customer = 'acme';
  UPDATE links SET expires_at = now() - interval '1 hour' WHERE code = 'event';
  UPDATE links SET deleted_at = now() WHERE code = 'flyer';
  INSERT INTO links (code, domain, url, customer) VALUES ('late', 'go.acme.example', 'https://acme.example/late', 'acme');`;

/** Returns the commands of the section whose heading starts with these words. */
function blocksOf(heading: string): readonly string[] {
  const section = defined(
    guide.split('\n## ').find((text) => text.startsWith(heading)),
    heading,
  );
  return [...section.matchAll(/```sh\n(.*?)```/gs)].map(([, block]) => String(block));
}

async function start(postgresHost: string) {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'shortlink-product-'));
  onTestFinished(() => folder.remove());
  const [token, blocklist, feed] = ['token', 'hosts.txt', 'feed.txt'].map((name) => join(folder.path, name));
  writeFileSync(String(token), adminToken);
  writeFileSync(String(feed), '# A feed\n127.0.0.1\tlogin.bad.example\n');
  const set = [
    `auth.adminTokenFile=${token}`,
    'links.publicUrl=https://go.example',
    `links.blocklistFile=${blocklist}`,
    'webhooks.allowedNetworks=127.0.0.1',
  ];
  const cluster = await TestCluster.start({ nodes: 1, set });
  onTestFinished(async () => cluster[Symbol.asyncDispose]());
  const node = cluster.node(0);
  const env = {
    ...process.env,
    PATH: `${dirname(shortlink)}:${process.env['PATH']}`,
    SHORTLINK_API: node.api,
    SHORTLINK_TOKEN: adminToken,
    PGHOST: postgresHost,
    PGUSER: 'postgres',
    MONTH: new Date().toISOString().slice(0, 7),
    FEED_URL: pathToFileURL(String(feed)).href,
    BLOCKLIST: blocklist,
  };
  const shell = async (...blocks: readonly string[]): Promise<string> =>
    (
      await promisify(execFile)('bash', ['-euo', 'pipefail', '-c', blocks.join('\n')], { cwd: folder.path, env })
    ).stdout.trim();
  /** Returns the status and the location. Only a browser's visit is a click. */
  const visit = async (host: string, code: string, agent: string = userAgents.googlebot): Promise<string> =>
    shell(
      `curl -s -o /dev/null -w '%{http_code} %{redirect_url}' -A '${agent}' -H 'Host: ${host}' ${node.redirect}/${code}`,
    );
  return { node, shell, visit };
}

test('the guide serves a customer from onboarding to erasure', { timeout: 400_000 }, async ({ skip }) => {
  const missing = ['curl', 'jq', 'psql'].find((name) => spawnSync(name, ['--version']).error !== undefined);
  if (missing !== undefined) return skip(`${missing} is required`);
  const processes = new Processes();
  onTestFinished(async () => processes.stopAll());
  const postgres = await startPostgres(processes, ['fsync=off']);
  if (typeof postgres === 'string') return skip(postgres);
  const { node, shell, visit } = await start(postgres.host);
  const acme = async (code: string, agent?: string) => visit('go.acme.example', code, agent);
  const { api } = connect({ nodes: [node.api], token: adminToken });

  const onboarding = blocksOf('Onboard').join('');
  expect(await shell(onboarding)).toMatch(/https:\/\/go\.acme\.example\/sale$/);
  await shell(onboarding.replaceAll('acme', 'globex'));
  const token = await shell('jq -r .token acme-key.json');
  const customer = connect({ nodes: [node.api], token }).api;
  const foreign = { url: 'https://acme.example/', domain: 'go.globex.example' };
  await expect(customer.createLink({ body: foreign })).rejects.toMatchObject({ status: 403 });

  for (let i = 0; i < 2; i++) expect(await acme('sale', userAgents.iPhone)).toBe('302 https://acme.example/sale');
  await expect
    .poll(async () => shell(`ACME_TOKEN=${token}`, ...blocksOf('Show')), patience)
    .toBe('https://go.acme.example/sale 2');

  postgres.query(oldTable);
  await shell(...blocksOf('Move in'));
  expect([await acme('menu'), await acme('flyer')]).toEqual([
    '302 https://acme.example/menu',
    '302 https://acme.example/flyer',
  ]);
  postgres.query(laterWrites);
  await shell(...blocksOf('Move in'));
  expect(await Promise.all(['menu', 'late', 'event', 'flyer'].map(async (code) => acme(code)))).toEqual([
    '302 https://acme.example/new-menu',
    '302 https://acme.example/late',
    '410',
    '410',
  ]);
  expect(await customer.getLink({ code: 'late@go.acme.example' })).toMatchObject({
    createdAt: '2024-03-04T05:06:07.891Z',
  });

  await customer.createLink({ body: { url: 'https://acme.example/second' } });
  await customer.resetClicks({ body: { code: 'sale@go.acme.example' } });
  await customer.deleteLink({ code: 'sale@go.acme.example' });
  const [links, clicks] = (await shell(...blocksOf('Bill'))).split('\n');
  expect([JSON.parse(String(links)), clicks]).toEqual([{ acme: 2, globex: 1 }, '2']);

  await shell(...blocksOf('Screen'));
  await expect
    .poll(async () => [await acme('invoice'), await visit('go.globex.example', 'menu')], patience)
    .toEqual(['404', '404']);
  await expect(customer.createLink({ body: { url: 'https://login.bad.example/' } })).rejects.toMatchObject({
    status: 422,
  });
  expect(await shell(...blocksOf('Answer'))).toMatch(
    /404.*on the blocklist, as login\.bad\.example.*invoice@go\.acme\.example/s,
  );

  const receiver = await startLoopback(() => 204);
  for (const creatorId of ['acme', 'globex']) await api.createWebhook({ body: { url: receiver.origin, creatorId } });
  await shell(...blocksOf('Erase'));
  expect((await api.listWebhooks()).webhooks).toMatchObject([{ creatorId: 'globex' }]);
  expect(await shell('shortlink events --output ndjson | jq .actor')).not.toContain('acme');
  await api.createLink({ body: { code: 'menu', url: 'https://example.com/' } });
  await expect.poll(async () => acme('menu'), patience).toBe('404');
  await expect(customer.searchLinks({})).rejects.toMatchObject({ status: 401 });
  expect(await shell('shortlink export --status any', 'shortlink events --output ndjson')).not.toContain(
    'https://acme.example',
  );
  expect(await visit('go.globex.example', 'sale')).toBe('302 https://globex.example/sale');
});
