// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { connect } from '@shortlink/client';
import { expect, it } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

const url = 'https://example.com/';
const domain = 'brand.example';
const path = encodeURI('文档/café');

/**
 * Returns the redirect location, or the status code if the response is not a redirect. Uses `get` because `fetch`
 * cannot set the Host header.
 */
async function visit({ redirect }: TestNode, host: string, target: string): Promise<string | number | undefined> {
  const [response] = (await once(get(`${redirect}/${target}`, { headers: { host } }), 'response')) as [IncomingMessage];
  response.resume();
  return response.headers.location ?? response.statusCode;
}

it(
  'a link with a Unicode code on a custom domain works before and after an upload and a restart',
  { timeout: 300_000 },
  async () => {
    await using store = directoryStore();
    await using cluster = await TestCluster.start({ nodes: 3, shards: 2, set: [`objectStore.url=${store.url}`] });
    const clientOf = (node: TestNode) => connect({ nodes: [node.api], timeoutMs: 60_000 });
    const client = clientOf(cluster.node(1));
    const everywhere = async (host: string, target: string) =>
      Promise.all(cluster.nodes.map(async (node) => visit(node, host, target)));
    const thrice = (expected: string | number) => [expected, expected, expected];

    await client.links.create({ code: '文档/café', url: `${url}default` });
    await clientOf(cluster.node(0)).api.putDomain({ domain, body: { notFoundUrl: `${url}missing` } });
    const { code } = await client.links.create({ code: '文档/cafe\u0301', domain, url });
    await eventually('every node to know the domain', async () =>
      (await everywhere(domain, path)).every((to) => to === url),
    );
    expect(await everywhere('other.example', path)).toEqual(thrice(`${url}default`));
    expect(await everywhere('other.example', `${path}%40${domain}`)).toEqual(thrice(404));
    await expect(client.links.create({ url: `https://${domain}/loop` })).rejects.toMatchObject({ field: 'url' });

    const watch = client.watch({ links: [code.normalize('NFD')] });
    expect((await watch.next()).value).toMatchObject({ changes: [{ id: code, value: { url } }] });
    await client.links.update(code, { url: `${url}new` });
    expect(await everywhere(domain, path)).toEqual(thrice(`${url}new`));
    expect((await watch.next()).value).toMatchObject({ changes: [{ id: code, value: { url: `${url}new` } }] });
    await watch.return(undefined);
    const awaited = client.watch({ links: [`ввоз@${domain}`] });
    await awaited.next();
    await client.api.importLinks({ body: { links: [{ code: 'ввоз', domain, url: `${url}imported` }] } });
    expect((await awaited.next()).value).toMatchObject({ changes: [{ value: { url: `${url}imported` } }] });
    await awaited.return(undefined);
    await eventually('the clicks', async () => (await client.api.getClicks({ code })).total >= 6, 60_000);

    const generated = await client.links.create({ domain, url: `${url}generated` });
    expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0 });
    await Promise.all(cluster.nodes.map(async (node) => node.kill()));
    await Promise.all(cluster.nodes.map(async (node) => node.startUntilReady()));
    await expect(client.links.create({ code, url })).rejects.toMatchObject({ status: 409 });
    await expect.poll(async () => everywhere(domain, path), { timeout: 60_000 }).toEqual(thrice(`${url}new`));
    expect(await visit(cluster.node(2), domain, generated.code.slice(0, 8))).toBe(`${url}generated`);
    const again = await client.api.importLinks({ body: { links: [{ code: 'ввоз', domain, url }] } });
    expect(again.results).toMatchObject([{ status: 'conflict' }]);
    expect(await visit(cluster.node(2), domain, encodeURI('ввоз'))).toBe(`${url}imported`);
    expect(await visit(cluster.node(2), domain, 'unknown')).toBe(`${url}missing`);
    const found = async () => (await client.api.searchLinks({ q: domain })).links.map((link) => link.code);
    await expect.poll(found, { timeout: 60_000 }).toEqual([generated.code, `ввоз@${domain}`, code]);
    await client.links.delete(code);
    expect(await everywhere(domain, path)).toEqual(thrice(410));
  },
);

it(
  'printed links survive a rename, a removal and a new public URL',
  { tags: ['smoke'], timeout: 300_000 },
  async () => {
    await using cluster = await TestCluster.start({ nodes: 1, shards: 2, set: ['links.publicUrl=https://go.example'] });
    const node = cluster.node(0);
    const { api } = connect({ nodes: [node.api], timeoutMs: 60_000 });
    const run = async (line: string) => cli(cluster, ...line.split(' '));
    const patience = { timeout: 60_000 };
    const shown = async (code: string) => (await api.getLink({ code })).shortUrl;
    const info = async () => JSON.stringify(await api.getCluster());

    await api.putDomain({ domain, body: { notFoundUrl: `${url}old/{path}` } });
    await api.createLink({ body: { code: 'menu', url } });
    await api.createLink({ body: { code: 'menu', domain, url: `${url}brand` } });
    expect(await run(`domain rename ${domain} new.example`)).toMatchObject({ exitCode: 0 });
    await expect.poll(async () => shown(`menu@${domain}`), patience).toBe('https://new.example/menu');
    await expect.poll(async () => visit(node, 'new.example', 'a/b'), patience).toBe(`${url}old/a/b`);
    expect(await visit(node, domain, 'menu')).toBe(`${url}brand`);
    await api.deleteDomain({ domain });
    // A host selects the default domain only after the node has recorded it.
    await expect.poll(async () => api.getDomainUsage({ domain: 'go.example' }), patience).toMatchObject({ links: 1 });

    await node.kill();
    writeFileSync(node.configFile, readFileSync(node.configFile, 'utf8').replace('go.example', 'new.example'));
    await node.startUntilReady();
    await expect.poll(info, patience).toContain('PublicUrlCaptured');
    expect(await shown('menu')).toBe('https://go.example/menu');
    expect(await visit(node, 'new.example', 'menu')).toBe(404);

    await api.releaseHost({ host: 'new.example' });
    await expect.poll(info, patience).not.toContain('PublicUrlCaptured');
    expect(await shown('menu')).toBe('https://new.example/menu');
    for (const host of ['go.example', 'new.example']) {
      expect(await visit(node, host, 'menu')).toBe(url);
      expect((await fetch(`${node.ops}/domainz?domain=${host}`)).status).toBe(200);
    }
    expect(await visit(node, domain, 'menu')).toBe(404);
  },
);
