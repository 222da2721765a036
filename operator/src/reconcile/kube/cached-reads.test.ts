// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { Gateway } from '../../../testing/gateway/gateway.ts';
import { KubeDouble } from '../../../testing/kube-double.ts';
import { resources } from '../../desired/resources.ts';
import { CachedReads } from './cached-reads.ts';

const never = new AbortController().signal;
const key = { namespace: 'default', name: 'a' };
const secret = { apiVersion: 'v1', kind: 'Secret', metadata: key };

async function newRig() {
  const double = new KubeDouble({ seed: 1 });
  const gateway = new Gateway(double.connect());
  const cachedReads = new CachedReads(gateway, double.clock);
  const read = async () => (await cachedReads.get(resources.secret, key, never))?.metadata.uid;
  return { double, gateway, cachedReads, read };
}

it('does not cache a missing object, and caches an existing object for 45 seconds', async () => {
  const { double, gateway, read } = await newRig();
  expect([await read(), await read()]).toEqual([undefined, undefined]);
  expect(gateway.calls).toHaveLength(2);
  const made = await double.connect().create(resources.secret, secret, never);
  for (let i = 0; i < 5; i++) expect(await read()).toBe(made.metadata.uid);
  expect(gateway.calls).toHaveLength(3);
  await double.connect().delete(resources.secret, key, {}, never);
  await double.run(45_000);
  expect(await read()).toBeUndefined();
  expect(gateway.calls.every(({ verb }) => verb === 'get')).toBe(true);
});

it('caches the result of a write, and reads again after forget()', async () => {
  const { gateway, cachedReads, read } = await newRig();
  cachedReads.put(resources.secret, await gateway.create(resources.secret, secret, never));
  expect(await read()).toBeDefined();
  expect(gateway.calls.filter(({ verb }) => verb === 'get')).toEqual([]);
  cachedReads.forget(resources.secret, key);
  expect(await read()).toBeDefined();
  expect(gateway.calls.filter(({ verb }) => verb === 'get')).toHaveLength(1);
});

it('does not read an obsolete object again once it is gone, until the operator has created it', async () => {
  const { gateway, cachedReads } = await newRig();
  const read = async () => cachedReads.getObsolete(resources.secret, key, never);
  expect([await read(), await read()]).toEqual([undefined, undefined]);
  expect(gateway.calls).toHaveLength(1);
  cachedReads.put(resources.secret, await gateway.create(resources.secret, secret, never));
  expect(await read()).toBeDefined();
});
