// SPDX-License-Identifier: Apache-2.0
// Exports links in both static formats and stops the cluster. nginx then serves the exports with the configuration from
// the manual.
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import type { TestContext } from 'vitest';
import { startBrowser } from '../harness/browser.ts';
import { checkpointed } from '../harness/checkpointed.ts';
import { cli, withoutAuthentication } from '../harness/command-line.ts';
import { createLink, visit } from '../harness/links-api.ts';
import { findNginx } from '../harness/nginx.ts';
import { directoryStore, s3Store } from '../harness/object-stores.ts';
import { freeBasePort } from '../harness/ports.ts';
import { root } from '../harness/program.ts';
import { whyNoS3Servers } from '../harness/s3-server.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';
import { startNginxWith } from '../harness/web-servers.ts';

const nginx = await findNginx();
const base = 'https://example.com';
const secret = `${base}/secret`;
const open = {
  ab: `${base}/lower`,
  Ab: `${base}/upper`,
  a: `${base}/a`,
  'a/index.html': `${base}/page`,
  'team/v1.2': `${base}/nested#part`,
  _draft: `${base}/underscore`,
  größe: 'https://bücher.example/größe',
  日本語: `${base}/日本語`,
  dollar: `${base}/$uri/\${host}?$filter=$1&a=$`,
  quotes: `${base}/it's;{x}?q="<b>"&amp;copy=\\n\\#'\\`,
  long: `${base}/?${'$\\abcdefgh'.repeat(800)}`,
};
const hidden = ['locked', 'blocked', 'blocked-expired', 'unknown'];

/** Creates the links, and returns the destinations to which the cluster redirects. */
async function fill(cluster: TestCluster): Promise<ReadonlyMap<string, string | null>> {
  const node = cluster.node(0);
  const expiresAt = new Date(Date.now() + 5000).toISOString();
  const bodies = [
    { code: 'blocked-expired', url: secret, expiresAt, expiredUrl: secret },
    { code: 'expired', url: secret, expiresAt, expiredUrl: `${base}/over` },
    ...Object.entries(open).map(([code, url]) => ({ code, url })),
    { code: 'locked', url: secret, password: 'open sesame' },
    { code: 'blocked', url: secret },
    { code: 'deleted', url: secret },
  ];
  for (const body of bodies) expect((await createLink(node, body)).status, body.code).toBe(201);
  await eventually('the link to expire', async () => (await visit(node, 'expired')).location !== secret);
  await run(cluster, 'link', 'delete', 'deleted');
  for (const code of ['blocked', 'blocked-expired']) await run(cluster, 'link', 'block', code);
  const destinations = new Map<string, string | null>();
  for (const code of [...Object.keys(open), 'expired']) destinations.set(code, (await visit(node, code)).location);
  expect([...destinations.values()]).not.toContain(null);
  return destinations;
}

async function run(cluster: Parameters<typeof cli>[0], ...args: readonly string[]): Promise<string> {
  const ran = await cli(cluster, ...args);
  expect(ran).toMatchObject({ exitCode: 0 });
  return ran.err;
}

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'shortlink-static-'));
  // When nginx starts as root, its workers switch to another user, who must be able to read the directory.
  chmodSync(folder, 0o755);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

async function exportBoth(cluster: TestCluster, folder: string): Promise<void> {
  const report = await run(cluster, 'export', '--format', 'site', '--out', join(folder, 'site'));
  expect(report).toContain('omitted a/index.html, because its page would collide');
  await run(cluster, 'export', '--format', 'nginx', '--out', join(folder, 'links.conf'));
}

async function compare(folder: string, destinations: ReadonlyMap<string, string | null>, skip: TestContext['skip']) {
  if ('why' in nginx) return skip(nginx.why);
  const manual = readFileSync(join(root, 'docs/static-export.md'), 'utf8');
  const [forSite = '', forRedirects = ''] = [...manual.matchAll(/^```nginx\n(.*?)^```/gms)].map(([, text]) => text);
  const serve = async (text: string) =>
    startNginxWith(nginx.path, (_, port) =>
      text.replace('listen 80', `listen 127.0.0.1:${port}`).replace(/\/srv|\/etc\/nginx/, folder),
    );

  await using redirects = await serve(forRedirects);
  const target = { api: '', redirect: `http://127.0.0.1:${redirects.port}` };
  for (const [code, location] of destinations)
    for (const path of [code, `${code}/`]) expect(await visit(target, path), path).toEqual({ status: 302, location });
  for (const code of ['AB', '', 'locked', 'blocked', 'unknown', 'unknown/'])
    expect(await visit(target, code), code).toEqual({ status: 404, location: null });
  expect(await visit(target, 'deleted')).toEqual({ status: 410, location: null });
  expect(readFileSync(join(folder, 'links.conf'), 'utf8')).not.toContain(secret);

  await using site = await serve(forSite);
  await using browser = await startBrowser(skip);
  const page = await browser.newPage({ javaScriptEnabled: false });
  const origin = `http://127.0.0.1:${site.port}`;
  await page.route(/^https:/, async (route) => route.fulfill({ contentType: 'text/html', body: 'arrived' }));
  for (const [code, location] of destinations) {
    if (code === 'a/index.html') continue;
    await page.goto(`${origin}/${code}`, { waitUntil: 'commit' });
    await page.getByText('arrived').waitFor();
    expect(page.url()).toBe(location);
  }
  const scripted = await browser.newPage();
  await scripted.route(/^https:/, async (route) => {
    // A slow destination gives the refresh time to replace the script's navigation.
    await setTimeout(300);
    await route.fulfill({ contentType: 'text/html', body: 'arrived' });
  });
  for (const [path, location] of [
    ['a', open.a],
    ['a#setup', `${open.a}#setup`],
    ['a/#setup', `${open.a}#setup`],
    ['team/v1.2#setup', open['team/v1.2']],
  ]) {
    await scripted.goto(`${origin}/${path}`, { waitUntil: 'commit' });
    await scripted.getByText('arrived').waitFor();
    expect(scripted.url()).toBe(location);
  }
  for (const code of [...hidden, 'deleted', 'team']) {
    expect((await page.goto(`${origin}/${code}`))?.status(), code).toBe(404);
    expect(await page.content()).toContain('This link does not exist');
  }
}

test('both static export formats keep the destination of every link, and work after the cluster has stopped', async ({
  skip,
}) => {
  const folder = newFolder();
  await using cluster = await TestCluster.start({ nodes: 1 });
  const destinations = await fill(cluster);
  await exportBoth(cluster, folder);
  await cluster.stop();
  await compare(folder, destinations, skip);
});

test('a static export can be made from the bucket alone, after the cluster is lost', async ({ skip }) => {
  const folder = newFolder();
  await using store = whyNoS3Servers() === undefined ? await s3Store() : directoryStore();
  const set = [`objectStore.url=${store.url}`, ...store.set, 'chunks.checkpointEveryMs=1000'];
  let destinations;
  {
    await using lost = await TestCluster.start({ nodes: 1, set });
    destinations = await fill(lost);
    await checkpointed(lost);
    await lost.kill();
  }
  const [data, basePort, before] = [join(folder, 'restored'), await freeBasePort(1), store.names()];
  const where = ['--from', store.url, '--data', data, '--nodes', '1', '--base-port', String(basePort)];
  const copy = store.url.startsWith('s3:') ? `${store.url}-export` : `file://${folder}/objects`;
  const options = [`objectStore.url=${copy}`, ...store.set].flatMap((one) => ['--set', one]);
  await run({ nodes: [] }, 'cluster', 'rebuild', ...where, '--copy', ...withoutAuthentication, ...options);
  await using cluster = await TestCluster.start({ data, basePort, nodes: 1 });
  await exportBoth(cluster, folder);
  await cluster.stop();
  expect(store.names()).toEqual(before);
  await compare(folder, destinations, skip);
});
