// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { create } from '@bufbuild/protobuf';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import type { ServerUnaryCall } from '@grpc/grpc-js';
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import type { KeyedCertificate } from '@shortlink/common/admin/pki.ts';
import { AdminService, GetStatusResponseSchema } from '@shortlink/proto/admin.ts';
import { addService } from '@shortlink/proto/grpc-service.ts';
import type { ServiceHandlers } from '@shortlink/proto/grpc-service.ts';
import { afterEach, describe, expect, it } from 'vitest';
import { GrpcClusterApi } from './adapters/grpc-cluster-api.ts';
import type { ShortLinkCluster } from './crd/shortlink-cluster.gen.ts';
import { certificateNames } from './desired/certificate-secrets.ts';
import { routeTo } from './node-routes.ts';

const { signal } = new AbortController();
const hourMs = 3_600_000;
const identity = { name: 'links', namespace: 'web' };
/** A node address that has the TLS port. Certificates never contain a node's IP address. */
const overTls = '10.0.0.1:8086';
const validity = { notBeforeMs: Date.now() - hourMs, notAfterMs: Date.now() + hourMs };
const newAuthority = (): KeyedCertificate => nodePki.newAuthority('links CA', validity);

const closing: (() => void)[] = [];
afterEach(() => {
  for (const close of closing.splice(0)) close();
});

/**
 * Starts a node with a certificate signed by `authority`. Returns the node's address and a list of the tokens that it
 * receives.
 */
async function startNode(authority: KeyedCertificate, names = certificateNames(identity), port = 0) {
  const { certificate, key } = nodePki.issue(authority, 'links nodes', names, validity);
  const server = new Server();
  const tokens: unknown[] = [];
  const getStatus = (
    call: ServerUnaryCall<unknown, unknown>,
    response: (error: null, value: unknown) => void,
  ): void => {
    tokens.push(call.metadata.get('authorization')[0]);
    response(null, create(GetStatusResponseSchema, { name: 'links-0' }));
  };
  addService(
    server,
    AdminService,
    Object.fromEntries([['getStatus', getStatus]]) as ServiceHandlers<typeof AdminService>,
  );
  const pair = { cert_chain: Buffer.from(certificate), private_key: Buffer.from(key) };
  const bound = await new Promise<number>((resolve, reject) => {
    server.bindAsync(`127.0.0.1:${port}`, ServerCredentials.createSsl(null, [pair]), (error, at) => {
      if (error === null) resolve(at);
      else reject(error);
    });
  });
  closing.push(() => server.forceShutdown());
  return { target: `127.0.0.1:${bound}`, port: bound, tokens, stop: () => server.forceShutdown() };
}

/** Starts a plaintext server that records the first bytes of each connection. */
async function startEavesdropper() {
  const received: string[] = [];
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.once('data', (bytes) => {
      received.push(bytes.toString('latin1'));
      socket.end('HTTP/1.1 400 Bad Request\r\n\r\n');
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  closing.push(() => server.close());
  return { received, target: `127.0.0.1:${(server.address() as AddressInfo).port}` };
}

/** Connects as the operator does. `cluster` returns the cluster's status, and is called before each connection. */
function connect(target: string, cluster: () => Partial<ShortLinkCluster['status']>): GrpcClusterApi {
  const clusterApi = new GrpcClusterApi(
    async () => 'secret',
    async (address) => routeTo({ metadata: identity, status: cluster() } as ShortLinkCluster, address, target),
  );
  closing.push(() => clusterApi.close());
  return clusterApi;
}

describe('a node whose pod has a TLS port', () => {
  it("is verified against its cluster's CA, regardless of its address", async () => {
    const authority = newAuthority();
    const node = await startNode(authority);
    const clusterApi = connect(node.target, () => ({ caBundle: authority.certificate }));
    expect(await clusterApi.report(overTls, signal)).toMatchObject({ name: 'links-0' });
    expect(node.tokens).toEqual(['Bearer secret']);
  });

  it('receives no token if its certificate comes from another CA or belongs to another cluster', async () => {
    const authority = newAuthority();
    const nodes = [
      await startNode(newAuthority()),
      await startNode(authority, certificateNames({ name: 'others', namespace: 'web' })),
    ];
    for (const { target, tokens } of nodes) {
      const pendingRequest = connect(target, () => ({ caBundle: authority.certificate })).report(overTls, signal);
      await expect(pendingRequest).rejects.toMatchObject({ name: 'ClusterError', isRejection: false });
      expect(tokens).toEqual([]);
    }
  });

  it('is never contacted in plaintext, even if the CA is unknown or the node responds in plaintext', async () => {
    const { received, target } = await startEavesdropper();
    await expect(connect(target, () => ({})).report(overTls, signal)).rejects.toThrow('status.caBundle');
    expect(received).toEqual([]);
    const clusterApi = connect(target, () => ({ caBundle: newAuthority().certificate }));
    for (let i = 0; i < 2; i++) await expect(clusterApi.report(overTls, signal)).rejects.toThrow(overTls);
    // 0x16 begins a TLS handshake.
    expect(received.map((text) => text.codePointAt(0))).toEqual(received.map(() => 0x16));
    expect(received.length).toBeGreaterThan(0);
  });

  it('is reachable again after its CA has been replaced', async () => {
    const [old, next] = [newAuthority(), newAuthority()];
    let caBundle = old.certificate;
    const before = await startNode(old);
    const clusterApi = connect(before.target, () => ({ caBundle }));
    await clusterApi.report(overTls, signal);
    before.stop();
    await startNode(next, certificateNames(identity), before.port);
    await expect(clusterApi.report(overTls, signal)).rejects.toMatchObject({ name: 'ClusterError' });
    caBundle = next.certificate;
    await expect.poll(async () => clusterApi.report(overTls, signal).catch(String)).toMatchObject({ name: 'links-0' });
  });
});

it('a pod without a TLS port is contacted in plaintext', async () => {
  const { received, target } = await startEavesdropper();
  await expect(connect(target, () => ({})).report('10.0.0.1:8082', signal)).rejects.toThrow('10.0.0.1:8082');
  expect(received[0]).toMatch(/^PRI \* HTTP\/2\.0/);
});
