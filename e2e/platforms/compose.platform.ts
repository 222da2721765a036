// SPDX-License-Identifier: Apache-2.0
// Runs deploy/compose with real Docker. The installation starts on the latest release and is upgraded to this checkout.
// The tests share that installation and must run in order.
import { once } from 'node:events';
import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { lastRelease } from '../../compat/testing/last-release.ts';
import { releasedTree } from '../../compat/tools/released-tree.ts';
import { commitOf } from '../../compat/tools/releases.ts';
import { eventually } from '../harness/wait.ts';
import { docker, inspect } from '../kubernetes/providers/kind/docker.ts';
import { runWithOutput } from '../kubernetes/providers/kubectl/run.ts';
import { checkProxy, clientThrough, visitThrough } from '../kubernetes/proxies/proxy-checks.ts';
import type { Proxy } from '../kubernetes/proxies/proxy-checks.ts';
import { buildLimitMs, composeInstallation, currentImage } from './compose-installation.ts';

const releasedImage = `shortlink/node:${lastRelease}`;
const url = 'https://example.com/';
const redirect = { status: 302, location: url };
const installation = await composeInstallation(releasedImage);
const { env, port, httpPort, compose, shortlink } = installation;
const trusted = getCACertificates();
let proxy: Proxy;
let image: string;

async function locationOverHttp(host: string): Promise<string | undefined> {
  const request = get({ host: '127.0.0.1', port: httpPort, path: '/hello', headers: { host } });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  return response.resume().headers.location;
}

async function untilServing(host = 'go.test'): Promise<void> {
  const status = async () => (await visitThrough(proxy, `https://${host}/hello`).catch(() => undefined))?.status;
  await eventually(`a redirect on ${host}`, async () => (await status()) === 302, 120_000);
}

/**
 * Fails if Caddy has any certificate issuer other than its internal CA. This prevents Caddy from contacting a public
 * CA.
 */
async function requireInternalIssuer(): Promise<void> {
  const adapt = ['caddy', 'adapt', '--config', '/etc/caddy/Caddyfile'];
  const { apps } = JSON.parse(await compose('run', '--rm', '--no-deps', '-T', 'caddy', ...adapt)) as {
    readonly apps: { readonly tls: { readonly automation: { readonly policies: readonly object[] } } };
  };
  const internal = { issuers: [{ module: 'internal' }] };
  expect(apps.tls.automation.policies).toMatchObject([internal, { ...internal, on_demand: true }]);
}

beforeAll(async () => {
  if ((await inspect('image', releasedImage, '{{.Id}}')) === undefined) {
    const tree = await releasedTree(commitOf(lastRelease));
    if ('missing' in tree) throw new Error(tree.missing);
    await runWithOutput('make', ['-C', tree.path, 'images', `TAG=${lastRelease}`], { limitMs: buildLimitMs });
  }
  image = await currentImage();

  await requireInternalIssuer();
  await compose('up', '--detach', '--wait');
  setDefaultCACertificates([await installation.rootCertificate()]);
  proxy = { port, token: await installation.adminToken() };
}, buildLimitMs);

afterAll(async () => {
  setDefaultCACertificates(trusted);
  await installation[Symbol.asyncDispose]();
});

test('the first start generates an admin token and serves links over HTTPS', async () => {
  expect(proxy.token).toMatch(/^[\da-f]{64}$/);
  expect(await compose('exec', '-T', 'node', 'stat', '-c', '%a', '/data/admin-token')).toBe('600');
  await shortlink('link', 'create', url, '--code', 'hello');
  await untilServing();
  expect(await visitThrough(proxy, 'https://localhost/')).toEqual({ status: 302, location: '/console/' });
  expect(await locationOverHttp('go.test')).toBe('https://go.test/hello');
});

test('http://go/ serves links without HTTPS', async () => {
  expect(await locationOverHttp('go')).toBe(url);
});

test('an image upgrade keeps the links and the token', async () => {
  env['NODE_IMAGE'] = image;
  await compose('up', '--detach', '--wait');
  expect(await inspect('container', await compose('ps', '--quiet', 'node'), '{{.Config.Image}}')).toBe(image);
  expect(await visitThrough(proxy, 'https://go.test/hello')).toEqual(redirect);
  expect(await clientThrough(proxy).links.get('hello')).toMatchObject({ url });
});

test('Caddy meets the documented requirements for a reverse proxy', async () => {
  await expect(checkProxy(proxy, 'go.test')).resolves.toBeUndefined();
});

test('Caddy issues certificates for a new domain and its alias, but not for unknown hosts', async () => {
  await expect(visitThrough(proxy, 'https://brand.test/hello')).rejects.toThrow('tlsv1 alert internal error');
  await shortlink('domain', 'add', 'brand.test', '--alias', 'www.brand.test');
  await clientThrough(proxy).links.create({ url: `${url}brand`, code: 'hello@brand.test' });
  for (const host of ['brand.test', 'www.brand.test'])
    expect(await visitThrough(proxy, `https://${host}/hello`)).toEqual({ status: 302, location: `${url}brand` });
  await expect(visitThrough(proxy, 'https://other.test/hello')).rejects.toThrow('tlsv1 alert internal error');
});

test('API_COMPATIBILITY serves each enabled API on LINKS_HOST, and its keys stay out of the logs', async () => {
  const paths = ['yourls-api.php', 'rest/v3/short-urls/shorten'];
  const query = `action=version&longUrl=${url}&signature=${proxy.token}&apiKey=${proxy.token}`;
  const statusOf = async (path: string) =>
    (await visitThrough(proxy, `https://go.test/${path}?${query}`, { 'x-api-key': proxy.token })).status;
  for (const code of paths) await clientThrough(proxy).links.create({ url, code });
  for (const [apis, statuses] of [
    ['', [302, 302]],
    ['shlink', [302, 200]],
    ['yourls,shlink', [200, 200]],
  ] as const) {
    env['API_COMPATIBILITY'] = apis;
    await compose('up', '--detach', '--wait');
    await untilServing();
    expect(await Promise.all(paths.map(statusOf))).toEqual(statuses);
  }
  await compose('stop', 'node');
  expect(await Promise.all(paths.map(statusOf))).toEqual([502, 502]);
  await compose('up', '--detach', '--wait');
  const logs = await compose('logs');
  expect(logs).toContain('/yourls-api.php');
  expect(logs).not.toContain(proxy.token);
});

test('if a request arrives while the node is restarting, the proxy waits for the node instead of failing', async () => {
  await compose('stop', 'node');
  const node = await compose('ps', '--all', '--quiet', 'node');
  expect(await inspect('container', node, '{{.State.ExitCode}}')).toBe('0');
  const [visit] = await Promise.all([visitThrough(proxy, 'https://go.test/hello'), docker('start', node)]);
  expect(visit).toEqual(redirect);
});

test('links, the token and the CA survive when the containers are killed and recreated', async () => {
  await compose('kill');
  await compose('down');
  await compose('up', '--detach', '--wait');
  for (const host of ['go.test', 'www.brand.test']) await untilServing(host);
  expect(await clientThrough(proxy).links.get('hello')).toMatchObject({ url });
});

test('a backup is made and verified without any configuration', async () => {
  const isVerified = async () =>
    (await shortlink('backup', 'status', '--output', 'json').catch(() => '')).includes('"verification"');
  await eventually('a verified backup', isVerified, 120_000);
});

test('after the data volume is deleted, the node does not start until the backup is restored', async () => {
  await shortlink('backup', 'create', '--wait');
  await compose('down');
  await docker('volume', 'rm', `${installation.project}_data`);
  await expect(compose('up', '--detach', '--wait')).rejects.toThrow('node');
  expect(await compose('logs', 'node')).toContain('Restore a backup');

  await compose('down');
  await compose('run', '--rm', '--entrypoint', 'shortlink', 'node', 'cluster', 'rebuild-volume', '--backup', 'latest');
  await compose('up', '--detach', '--wait');
  proxy = { port, token: await installation.adminToken() };
  for (const host of ['go.test', 'www.brand.test']) await untilServing(host);
  await shortlink('backup', 'create', 'restored', '--wait');
  expect(await shortlink('backup', 'verify', 'restored')).toContain('is intact');
});

test('a forged X-Forwarded-For header does not bypass the rate limit on unknown codes', async () => {
  const statuses = new Set<number | undefined>();
  for (let i = 0; i < 60; i++) {
    const headers = { 'x-forwarded-for': `198.18.${i}.1` };
    statuses.add((await visitThrough(proxy, `https://go.test/unknown-${i}`, headers)).status);
  }
  expect([...statuses]).toEqual([404, 429]);
});
