// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { concatBytes, utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { servicesOver } from '../../../servers/testing/api-fixture.ts';
import { timeout } from '../../resharding/testing/resharding-cluster.ts';
import { restore, start, url } from './testing/restored-cluster.ts';
import type { Started } from './testing/restored-cluster.ts';

type Services = ReturnType<typeof servicesOver>;

const keyed = { ...timeout, idempotencyKey: 'retry' };
const create = { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
const appendOf = (text: string) => ({ create, messages: [{ headers: [], value: utf8(text) }] });

const requests: Record<string, (services: Services, text: string) => Promise<unknown>> = {
  'a transaction that appends': async ({ changes }, text) =>
    changes.change([{ type: 'appendStream', stream: 'orders', append: appendOf(text) }], keyed),
  'an append': async ({ streams }, text) => streams.append('orders', appendOf(text), keyed),
  'a create with a password': async ({ links }, password) => links.create({ url, password }, keyed),
};

it.for(Object.entries(requests))('after each restore, a retry of %s returns its first result', async ([, request]) => {
  const send = async ({ cluster: { dependencies }, run }: Started, text: string): Promise<unknown> => {
    const scrypt = async (password: Uint8Array, salt: Uint8Array) => dependencies.sha256(concatBytes(password, salt));
    return run(request(servicesOver({ ...dependencies, scrypt }), text));
  };
  let cluster: Started = await start();
  const { bucket } = cluster.cluster.chunks;
  const first = await send(cluster, 'first');
  for (let restores = 0; restores < 2; restores++) {
    await cluster.settle();
    cluster = await restore(cluster, bucket, bucket, { exact: true });
    expect(await send(cluster, 'first')).toEqual(first);
    await expect(send(cluster, 'other')).rejects.toThrow(/idempotency/i);
  }
});
