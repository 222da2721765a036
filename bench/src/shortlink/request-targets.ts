// SPDX-License-Identifier: Apache-2.0
// Targets that send one request per operation, as most applications do.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { create, toBinary } from '@bufbuild/protobuf';
import { defined } from '@shortlink/common/assert.ts';
import { CreateLinkRequestSchema, LinksService } from '@shortlink/proto/links.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { rowSource } from '../load/rows.ts';
import type { Row } from '../load/rows.ts';
import type { Target } from '../load/target.ts';
import { callUnary } from '../wire/grpc-unary.ts';
import { Http2Connection } from '../wire/http2-connection.ts';

const durable = 'fsync of the log on 2 of 3 nodes';
const httpClients = 'one keep-alive HTTP/1.1 connection per client to the leader';
/** The number of HTTP/2 connections, which is the same as for the etcd target. */
const channels = 3;

/** Creates links with unary gRPC calls to the first node. */
export function unaryCreateTarget(cluster: TestCluster, seed: number): Target {
  const path = `/${LinksService.typeName}/${LinksService.method.createLink.name}`;
  let runs = 0;
  return {
    name: 'shortlink, unary gRPC',
    durable,
    clients: `CreateLink over ${channels} HTTP/2 connections to the leader`,
    pids: cluster.pids,
    open: async () => {
      const nextRow = rowSource(seed + runs++);
      const { grpc } = defined(cluster.nodes[0], 'a node');
      const open = await Promise.all(Array.from({ length: channels }, async () => Http2Connection.open(grpc)));
      return {
        operate: async (client) => {
          const { url, creatorId } = nextRow();
          const request = toBinary(
            CreateLinkRequestSchema,
            create(CreateLinkRequestSchema, { link: { url, creatorId } }),
          );
          await callUnary(defined(open[client % channels], 'a channel'), path, request);
        },
        close: async () => void (await Promise.all(open.map(async (channel) => channel.close()))),
      };
    },
  };
}

/**
 * Creates links by sending `POST /api/v1/links` to the first node. If `hasKeys` is true, each request has an
 * idempotency key of 32 random hex digits. The typed client sends keys of the same form.
 */
export function httpCreateTarget(
  cluster: Pick<TestCluster, 'nodes' | 'pids'>,
  seed: number,
  { hasKeys = false } = {},
): Target {
  return {
    name: hasKeys ? 'shortlink, HTTP with key' : 'shortlink, HTTP',
    durable,
    clients: `POST /api/v1/links ${hasKeys ? 'with' : 'without'} an Idempotency-Key, ${httpClients}`,
    pids: cluster.pids,
    open: httpSessions(cluster, seed, { path: '/api/v1/links', hasKeys, bodyOf: newLink, status: 201 }),
  };
}

/**
 * Creates `size` links with each `POST /api/v1/links:batch` to the first node. An operation is one request. With
 * `hasCodes`, each link has a custom code and a title.
 */
export function httpBatchTarget(
  cluster: Pick<TestCluster, 'nodes' | 'pids'>,
  seed: number,
  size: number,
  { hasCodes = false } = {},
): Target {
  const linkOf = (nextRow: () => Row): object =>
    hasCodes ? { ...newLink(nextRow), code: randomUUID().slice(-12), title: 'A title' } : newLink(nextRow);
  const bodyOf = (nextRow: () => Row): object => ({ links: Array.from({ length: size }, () => linkOf(nextRow)) });
  return {
    name: 'shortlink, HTTP batch',
    durable,
    clients: `POST /api/v1/links:batch with ${size} links, ${httpClients}`,
    pids: cluster.pids,
    open: httpSessions(cluster, seed, { path: '/api/v1/links:batch', hasKeys: false, bodyOf, status: 200 }),
  };
}

function newLink(nextRow: () => Row): object {
  const { url, creatorId } = nextRow();
  return { url, creatorId };
}

interface HttpRequests {
  readonly path: string;
  readonly hasKeys: boolean;
  readonly bodyOf: (nextRow: () => Row) => object;
  /** The status of a successful response. */
  readonly status: number;
}

function httpSessions(
  cluster: Pick<TestCluster, 'nodes'>,
  seed: number,
  { path, hasKeys, bodyOf, status }: HttpRequests,
): Target['open'] {
  let runs = 0;
  return async () => {
    const nextRow = rowSource(seed + runs++);
    const api = new URL(defined(cluster.nodes[0], 'a node').api);
    const head = `POST ${path} HTTP/1.1\r\nHost: ${api.host}\r\nContent-Type: application/json\r\n`;
    const connections = new Map<number, HttpConnection>();
    return {
      operate: async (client) => {
        const known = connections.get(client);
        const connection = known?.isOpen() === true ? known : await openConnection(api);
        connections.set(client, connection);
        const body = JSON.stringify(bodyOf(nextRow));
        const key = hasKeys ? `Idempotency-Key: ${randomUUID().replaceAll('-', '')}\r\n` : '';
        const received = await connection.send(`${head}${key}Content-Length: ${body.length}\r\n\r\n${body}`);
        if (received !== status) throw new Error(`status ${received}`);
      },
      close: async () => {
        for (const connection of connections.values()) connection.close();
      },
    };
  };
}

interface HttpConnection {
  /** Resolves with the status once the whole response has arrived. */
  send(request: string): Promise<number>;
  isOpen(): boolean;
  close(): void;
}

/**
 * Opens a minimal HTTP/1.1 client connection. The `node:http` client would use as much CPU time per request as the
 * nodes do, and it would compete with them for the same cores.
 */
async function openConnection({ hostname: host, port }: URL): Promise<HttpConnection> {
  const socket = connect({ host, port: Number(port), noDelay: true }).setEncoding('latin1');
  await once(socket, 'connect');
  let response = Promise.withResolvers<number>();
  let received = '';
  socket.on('data', (text: string) => {
    received += text;
    const bodyAt = received.indexOf('\r\n\r\n') + 4;
    const length = Number(/content-length: (\d+)/i.exec(received)?.[1]);
    if (bodyAt >= 4 && received.length >= bodyAt + length) response.resolve(Number(received.slice(9, 12)));
  });
  socket.on('error', () => socket.destroy());
  socket.on('close', () => response.resolve(0));
  return {
    send: async (request) => {
      [response, received] = [Promise.withResolvers<number>(), ''];
      socket.write(request, 'latin1');
      return response.promise;
    },
    isOpen: () => socket.writable,
    close: () => void socket.destroy(),
  };
}
