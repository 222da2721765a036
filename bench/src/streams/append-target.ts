// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { create } from '@bufbuild/protobuf';
import { defined } from '@shortlink/common/assert.ts';
import { ProduceRequestSchema, StreamService } from '@shortlink/proto/streams.ts';
import type { ProduceRequest, ProduceResponse } from '@shortlink/proto/streams.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { Target } from '../load/target.ts';
import { expectOutcome, PipelinedCalls } from '../shortlink/pipelined-calls.ts';
import { GrpcStream } from '../wire/grpc-stream.ts';
import { Http2Connection } from '../wire/http2-connection.ts';

const retryMs = 200;
const startTimeoutMs = 60_000;

/** Each request appends one message. All requests use the same stream. */
export function appendTarget(cluster: TestCluster, stream: string, value: Buffer): Target {
  return {
    name: 'shortlink',
    durable: 'fsync of the log on 2 of 3 nodes',
    clients:
      'one message per request, over one pipelined call per node; clients are assigned to nodes round-robin, leader first',
    pids: cluster.pids,
    open: async () => {
      const connections = await Promise.all(cluster.nodes.map(async (node) => Http2Connection.open(node.grpc)));
      const calls = connections.map(
        (connection) =>
          new PipelinedCalls<ProduceRequest, ProduceResponse>(
            (events) => new GrpcStream(connection, StreamService.method.produce, events),
          ),
      );
      return {
        operate: async (client) => {
          const requestId = BigInt(client);
          const request = create(ProduceRequestSchema, {
            requestId,
            append: { stream, messages: [{ value }], create: {} },
          });
          const response = await defined(calls[client % calls.length], 'a call').call(requestId, request);
          expectOutcome(response.outcome, 'append');
        },
        close: async () => {
          await Promise.all(connections.map(async (connection) => connection.close()));
        },
      };
    },
  };
}

/** Waits until an append succeeds. A new cluster rejects appends until every node has reported support for streams. */
export async function untilStreamsWork(target: Target): Promise<void> {
  const session = await target.open();
  const deadlineMs = performance.now() + startTimeoutMs;
  for (;;) {
    try {
      await session.operate(0);
      return await session.close();
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
      await sleep(retryMs);
    }
  }
}
