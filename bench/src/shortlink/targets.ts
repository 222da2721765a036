// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { KvService, MutateRequestSchema as KvMutateRequestSchema } from '@shortlink/proto/kv.ts';
import type { MutateRequest as KvMutateRequest, MutateResponse as KvMutateResponse } from '@shortlink/proto/kv.ts';
import { LinksService, MutateRequestSchema } from '@shortlink/proto/links.ts';
import type { MutateRequest, MutateResponse } from '@shortlink/proto/links.ts';
import { rowSource } from '../load/rows.ts';
import type { Row } from '../load/rows.ts';
import type { Session, Target } from '../load/target.ts';
import { GrpcStream } from '../wire/grpc-stream.ts';
import { Http2Connection } from '../wire/http2-connection.ts';
import { expectOutcome, PipelinedCalls } from './pipelined-calls.ts';

const common = {
  name: 'shortlink',
  durable: 'fsync of the log on 2 of 3 nodes',
  clients:
    'one link or key-value pair per message, over one pipelined stream per node; clients are assigned to nodes round-robin, leader first',
} as const;

interface Servers {
  readonly nodes: readonly { readonly grpc: string }[];
  readonly pids: () => readonly number[];
}

/** Writes one row over an open stream, on behalf of the client `id`. */
type Write = (id: bigint, row: Row) => Promise<void>;

/** Creates links with generated codes, one in each message. */
export function createTarget(cluster: Servers, seed: number): Target {
  return target(cluster, seed, (connection) => {
    const calls = new PipelinedCalls<MutateRequest, MutateResponse>(
      (events) => new GrpcStream(connection, LinksService.method.mutate, events),
    );
    return async (requestId, { url, creatorId }) => {
      const mutation = { case: 'create', value: { link: { url, creatorId } } } as const;
      const response = await calls.call(requestId, create(MutateRequestSchema, { requestId, mutation }));
      expectOutcome(response.outcome, 'create');
    };
  });
}

/** Puts new keys, one in each message. */
export function putTarget(cluster: Servers, seed: number): Target {
  return target(cluster, seed, (connection) => {
    const calls = new PipelinedCalls<KvMutateRequest, KvMutateResponse>(
      (events) => new GrpcStream(connection, KvService.method.mutate, events),
    );
    return async (requestId, { code, url, creatorId }) => {
      const mutation = { case: 'put', value: { key: utf8(code), value: utf8(url + creatorId) } } as const;
      const response = await calls.call(requestId, create(KvMutateRequestSchema, { requestId, mutation }));
      expectOutcome(response.outcome, 'put');
    };
  });
}

function target(cluster: Servers, seed: number, openStream: (connection: Http2Connection) => Write): Target {
  let runs = 0;
  const open = async (): Promise<Session> => {
    const nextRow = rowSource(seed + runs++);
    const connections = await Promise.all(cluster.nodes.map((node) => Http2Connection.open(node.grpc)));
    const writes = connections.map(openStream);
    return {
      operate: (client) => defined(writes[client % writes.length], 'a stream')(BigInt(client), nextRow()),
      close: async () => {
        await Promise.all(connections.map((connection) => connection.close()));
      },
    };
  };
  return { ...common, pids: cluster.pids, open };
}
