// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { ShortLinkAPIKey } from '../../../../operator/src/crd/shortlink-api-key.gen.ts';
import { apiKeys } from '../../../../operator/src/reconcile/kube/watched.ts';
import { root } from '../../../harness/program.ts';
import { eventually } from '../../../harness/wait.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';
import { TestedCluster } from '../../world/tested-cluster.ts';
import { clusterName } from '../../world/world.ts';
import type { World } from '../../world/world.ts';

const limitMs = 180_000;
const link = 'links/sale@go.example.com';

/** Sends a GET request to the HTTP API. */
type Get = (path: string, token: string) => Promise<{ readonly status: number; readonly body: unknown }>;

scenario(
  'one kubectl apply deploys a cluster, a domain, a key and an application, and the key is rotated, repaired and revoked',
  { limitMs: 900_000, needs: ['namespaces'] },
  async (world) => {
    const { namespace } = world;
    await applyExample(world);
    await world.timed('apply to completed job', async () => {
      const isComplete = async () =>
        (await kubectl(world, 'get', 'job/shop', '-o=jsonpath={.status.succeeded}')) === '1';
      await eventually('the application to create its link', isComplete, 480_000);
    });
    const cluster = new TestedCluster(world.objects, { namespace, name: clusterName }, {});
    const { api } = await world.expose(cluster);
    const get: Get = async (path, token) => {
      const response = await fetch(`${api}/api/v1/${path}`, { headers: { authorization: `Bearer ${token}` } });
      return { status: response.status, body: await response.json() };
    };
    const admin = await cluster.token();
    await untilStatus(get, admin, 200);
    expect((await get(link, admin)).body).toMatchObject({ creatorId: `k8s-key:${namespace}/shop` });
    expect(await kubectl(world, 'get', 'slkey')).toMatch(/shop +member +shop +True +Synced/);
    await checkAdmission(world);
    await rotateAndRevoke(world, get);

    const domains = async () => JSON.stringify((await get('domains', admin)).body);
    expect(await domains()).toContain('"managed":true');
    await patch(world, 'slc/links', { domains: null });
    await eventually('the domain to be unmanaged', async () => !(await domains()).includes('managed'), limitMs);
    expect(await domains()).toContain('go.example.com');
  },
);

/** Only the namespace and the image's tag differ from the published example. */
async function applyExample(world: World): Promise<void> {
  const text = readFileSync(join(root, 'examples', 'application.yaml'), 'utf8')
    .replace('name: web,', `name: ${world.namespace},`)
    .replace('shortlink/node:dev', world.provider.images.node);
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-example-'));
  try {
    writeFileSync(join(directory, 'application.yaml'), text);
    await kubectl(world, 'apply', '-f', directory);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Checks the CRD's validation rules and the aggregated roles. Only a real API server enforces them. */
async function checkAdmission(world: World): Promise<void> {
  const rejected = [
    [{ role: 'admin' }, 'Unsupported value'],
    [{ rotation: { overlap: '721h' } }, 'at most 720h'],
  ] as const;
  for (const [spec, message] of rejected) await expect(patch(world, 'slkey/shop', spec)).rejects.toThrow(message);
  await kubectl(world, 'create', 'rolebinding', 'editor', '--clusterrole=edit', '--user=editor');
  await kubectl(world, 'create', 'rolebinding', 'viewer', '--clusterrole=view', '--user=viewer');
  await kubectl(world, 'label', 'slkey/shop', 'by=editor', '--as=editor');
  await expect(kubectl(world, 'label', 'slkey/shop', 'too=viewer', '--as=viewer')).rejects.toThrow('cannot patch');
}

async function rotateAndRevoke(world: World, get: Get): Promise<void> {
  const key = { namespace: world.namespace, name: 'shop' };
  const first = await nextToken(world, '');
  await patch(world, 'slkey/shop', { rotation: { counter: 1 } });
  const second = await nextToken(world, first);
  await kubectl(world, 'delete', 'secret/shop');
  const third = await nextToken(world, second);
  // Only the requested rotation has an overlap.
  await untilStatus(get, second, 401);
  for (const token of [first, third]) expect((await get(link, token)).status).toBe(200);

  await patch(world, 'slc/links', { keyResources: null });
  for (const token of [first, second, third]) await untilStatus(get, token, 401);
  await patch(world, 'slc/links', { keyResources: { namespaces: [{ name: world.namespace, roles: ['member'] }] } });
  const fourth = await nextToken(world, third);
  await untilStatus(get, fourth, 200);

  await world.objects.delete(apiKeys, key);
  await untilStatus(get, fourth, 401);
  const isGone = async () => (await world.objects.get(kinds.secrets, key)) === undefined;
  await eventually('the Secret to be deleted', isGone, limitMs);
}

/** Waits until the Secret has another token than `previous`, and the status names its key. */
async function nextToken(world: World, previous: string): Promise<string> {
  let token = previous;
  const isReplaced = async (): Promise<boolean> => {
    const output = '-o=jsonpath={.data.SHORTLINK_TOKEN}';
    token = atob(await kubectl(world, 'get', 'secret/shop', '--ignore-not-found', output));
    const resource = await world.objects.get<ShortLinkAPIKey>(apiKeys, { namespace: world.namespace, name: 'shop' });
    return token !== previous && token.startsWith(`slk_${resource?.status?.keyID}_`);
  };
  await eventually('a new token', isReplaced, limitMs);
  return token;
}

async function untilStatus(get: Get, token: string, status: number): Promise<void> {
  const hasStatus = async () => (await get(link, token).catch(() => undefined))?.status === status;
  await eventually(`the status ${status}`, hasStatus, limitMs);
}

async function patch(world: World, name: string, spec: object): Promise<void> {
  await kubectl(world, 'patch', name, '--type=merge', '-p', JSON.stringify({ spec }));
}

async function kubectl({ provider, namespace }: World, ...args: readonly string[]): Promise<string> {
  return provider.kubectl(...args, '-n', namespace);
}
