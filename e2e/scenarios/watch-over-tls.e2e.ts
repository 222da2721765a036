// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { expect, it } from 'vitest';
import { freePort } from '../harness/ports.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

it.skipIf(!hasOpenssl())('the live.tlsAddress listener serves watches over TLS with the API certificate', async () => {
  await using stack = new AsyncDisposableStack();
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-tls-'));
  stack.defer(() => rmSync(directory, { recursive: true }));
  const { cert } = makePair(directory, 'api');
  const address = `127.0.0.1:${await freePort()}`;
  const set = [
    `live.tlsAddress=${address}`,
    `tls.api.certFile=${directory}/api.pem`,
    `tls.api.keyFile=${directory}/api.key`,
  ];
  const cluster = stack.use(await TestCluster.start({ nodes: 1, shards: 1, set }));

  const request = get(`https://${address}/api/v1/watch?key=sky`, { ca: cert, agent: false });
  stack.defer(() => void request.destroy());
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  expect([response.statusCode, response.headers['content-type']]).toEqual([200, 'text/event-stream']);
  let text = '';
  response.setEncoding('utf8').on('data', (part: string) => void (text += part));
  await eventually('the first bookmark', () => text.includes('event: mark'));

  const put = { method: 'PUT', headers: { 'content-type': 'application/json' }, body: '{"value":"blue"}' };
  expect((await fetch(`${cluster.node(0).api}/api/v1/keys/sky`, put)).ok).toBe(true);
  await eventually('the change', () => text.includes('"id":"sky"'));
  await expect(fetch(`http://${address}/api/v1/watch?key=sky`)).rejects.toThrow('fetch failed');
});
