// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { create } from '@bufbuild/protobuf';
import { utf8 } from '@shortlink/common/bytes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { KvService, PutRequestSchema } from '@shortlink/proto/kv.ts';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../adapters/system/system-clock.ts';
import type { ClusterMap, NodeInfo } from '../core/cluster/cluster-map.ts';
import { nodeInfo } from '../core/cluster/testing/maps.ts';
import { noMetrics } from '../telemetry/sink.ts';
import { asApp, startGrpc } from './grpc/testing/grpc-fixture.ts';
import { RedirectServer } from './redirect/redirect-server.ts';
import { RemovalWatch } from './shared/removal-watch.ts';
import { startApi } from './testing/api-fixture.ts';

/**
 * Simulates a cluster member. `become(state)` sets the member's state, and `become()` removes the member from the
 * cluster map.
 */
function member() {
  let useMap: ((map: Pick<ClusterMap, 'nodes'>) => void) | undefined;
  const removal = new RemovalWatch('n0', (listener) => (useMap = listener));
  const become = (state?: NodeInfo['state']): void =>
    useMap?.({ nodes: state === undefined ? [] : [{ ...nodeInfo('n0'), state, isOut: false }] });
  become('active');
  onTestFinished(() => become('active'));
  return { removal, become };
}

async function startRedirects(removal: RemovalWatch) {
  const server = new RedirectServer({
    resolver: { groupOf: () => 0, resolve: async (codes) => codes.map(() => ({ kind: 'notFound' })) },
    clock: systemClock,
    metrics: noMetrics,
    status: 302,
    maxAgeSeconds: 0,
    maxConnections: 10,
    removal,
    onError: () => {},
  });
  return { server, port: (await server.listen({ host: '127.0.0.1', port: 0 })).port };
}

async function startHttpApi(removal: RemovalWatch) {
  const { server, origin } = await startApi({ removal });
  return { server, port: Number(new URL(origin).port) };
}

it.each([
  ['redirect', startRedirects],
  ['API', startHttpApi],
])('the %s port of a leaving node closes active and idle connections', async (_, start) => {
  const { removal, become } = member();
  const { server, port } = await start(removal);
  onTestFinished(async () => server.close());
  const request = 'GET /none HTTP/1.1\r\nHost: localhost\r\n\r\n';
  const idle = connect(port, '127.0.0.1');
  idle.write(request);
  expect(String(await once(idle, 'data'))).not.toMatch(/connection: close/i);

  become('draining');
  const active = connect(port, '127.0.0.1');
  active.write(request);
  expect(await text(active)).toMatch(/^HTTP\/1.1 404 .*connection: close/is);
  become();
  await expect.poll(() => idle.closed, { timeout: 10_000 }).toBe(true);
});

it('the gRPC server of a leaving node sends GOAWAY, finishes in-flight calls and still accepts connections', async () => {
  const { removal, become } = member();
  const grpc = await startGrpc({ removal });
  onTestFinished(grpc.close);
  const session = connectHttp2(`http://127.0.0.1:${grpc.port}`);
  await once(session, 'remoteSettings');
  const kv = serviceClient(KvService, grpc.client);
  const put = async () => kv.put(create(PutRequestSchema, { key: utf8('a') }), asApp);
  const gate = Promise.withResolvers<void>();
  grpc.shards.gate = gate.promise;
  const running = put();
  await expect.poll(() => grpc.shards.calls.length).toBe(1);

  become();
  await once(session, 'goaway');
  gate.resolve();
  await running;
  await put();
  expect(grpc.shards.calls).toHaveLength(2);
});
