// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import { expect } from 'vitest';
import { eventually } from '../../../harness/wait.ts';
import { asTarget } from '../../contract/provider.ts';
import { Load } from '../../world/load.ts';
import { kinds } from '../../world/objects.ts';
import { scenario } from '../../world/scenario.ts';

const limitMs = 300_000;

scenario('the admin token can be moved to another Secret, and rotated', { limitMs: 900_000 }, async (world) => {
  const { namespace, objects } = world;
  const cluster = await world.cluster();
  const exposed = await world.expose(cluster);
  const keys = async (token: string, init: RequestInit = {}) =>
    fetch(`${asTarget(exposed, token).api}/api/v1/api-keys`, {
      ...init,
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json', connection: 'close' },
    });
  const writeToken = async (name: string): Promise<string> => {
    const token = randomUUID();
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace }, data: { token: btoa(token) } };
    await objects.apply(kinds.secrets, secret);
    return token;
  };
  // Each request has its own connection, so that the Service spreads them over all pods.
  const untilReplaced = async (before: string, after: string) => {
    const all = async (token: string, status: number) =>
      (await Promise.all(Array.from({ length: 15 }, async () => keys(token)))).every((one) => one.status === status);
    await eventually('the pods to accept the new token', async () => all(after, 200), limitMs);
    expect(await all(before, 401)).toBe(true);
    await cluster.untilConverged(limitMs);
  };

  const generated = await cluster.token();
  const created = await keys(generated, { method: 'POST', body: JSON.stringify({ name: 'load', role: 'admin' }) });
  const { token: key } = (await created.json()) as { token: string };
  await using load = await Load.start(asTarget(exposed, key));

  const own = await writeToken('own');
  await world.timed('change of the Secret', async () => {
    await cluster.apply({ apiTokens: { secretRef: { name: 'own' } } });
    await cluster.untilConverged(limitMs);
  });
  await untilReplaced(generated, own);
  expect(await objects.get(kinds.secrets, { namespace, name: 'links-admin-token' })).toBeUndefined();

  const pods = await cluster.podUids();
  const rotated = await writeToken('own');
  await world.timed('rotation', async () => untilReplaced(own, rotated));
  expect(await cluster.podUids()).toEqual(pods);

  // Helm and Kustomize delete a renamed Secret while the pods still mount it.
  const renamed = await writeToken('renamed');
  await world.timed('change and deletion of the Secret', async () => {
    await cluster.apply({ apiTokens: { secretRef: { name: 'renamed' } } });
    await objects.delete(kinds.secrets, { namespace, name: 'own' });
    await cluster.untilConverged(limitMs);
  });
  await untilReplaced(rotated, renamed);

  expect(await load.verdict()).toEqual([]);
  world.measure('load', load.summary);
});
