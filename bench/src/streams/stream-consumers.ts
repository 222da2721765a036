// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { create } from '@bufbuild/protobuf';
import { defined } from '@shortlink/common/assert.ts';
import { ProduceRequestSchema, StreamService } from '@shortlink/proto/streams.ts';
import type { ProduceRequest, ProduceResponse } from '@shortlink/proto/streams.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { LatencyHistogram } from '../load/latency.ts';
import { coresUsedBy } from '../load/measure.ts';
import { runOpenLoop } from '../load/open-loop.ts';
import type { Round } from '../report/comparison.ts';
import { expectOutcome, PipelinedCalls } from '../shortlink/pipelined-calls.ts';
import { GrpcStream } from '../wire/grpc-stream.ts';
import { Http2Connection } from '../wire/http2-connection.ts';
import { OffsetReader } from './offset-reader.ts';

export interface ConsumerLoad {
  readonly stream: string;
  readonly consumers: number;
  readonly batchesPerSecond: number;
  /** The messages of a batch. */
  readonly values: readonly Buffer[];
  readonly warmUpMs: number;
  readonly measureMs: number;
}

const host = '127.0.0.1';
const arrivalTimeoutMs = 10_000;
const pollMs = 20;
/**
 * The read buffer shared by all consumers. Allocating a buffer per read would cost a quarter of a core in garbage
 * collection.
 */
const received = Buffer.alloc(2 ** 20);

/**
 * Appends batches at a steady rate while consumers on all nodes read them. Latency is measured from the time a batch is
 * sent until a consumer receives it. Every consumer must receive every message.
 */
export async function measureConsumers(cluster: TestCluster, load: ConsumerLoad): Promise<Round> {
  const sentMs: number[] = [];
  const latency = new LatencyHistogram();
  const writer = await Http2Connection.open(defined(cluster.nodes[0], 'the leader').grpc);
  const append = producerOf(writer, load);
  await append(0, 'create');
  const open = async (i: number): Promise<Consumer> => {
    const port = Number(new URL(defined(cluster.nodes[i % cluster.nodes.length], 'a node').live).port);
    return Consumer.open(port, load, { sentMs, latency });
  };
  const consumers = await Promise.all(Array.from({ length: load.consumers }, async (_, i) => open(i)));
  const total = Math.floor(((load.warmUpMs + load.measureMs) / 1000) * load.batchesPerSecond);
  const serverCores = coresUsedBy(cluster.pids());
  const cpu = process.cpuUsage();
  const startMs = performance.now();
  const result = await runOpenLoop(
    async (i) => {
      sentMs[i] = performance.now();
      await append(i, 'append');
    },
    { perSecond: load.batchesPerSecond, warmUpMs: load.warmUpMs, measureMs: load.measureMs },
  );
  const deadlineMs = performance.now() + arrivalTimeoutMs;
  while (consumers.some(({ batches }) => batches < total) && performance.now() < deadlineMs)
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  const seconds = (performance.now() - startMs) / 1000;
  const { user, system } = process.cpuUsage(cpu);
  const cores = serverCores();
  await Promise.all([writer, ...consumers].map(async (one) => one.close()));
  const missing = consumers.reduce((sum, { batches }) => sum + total - batches, 0);
  const rejected = [...result.failures.values()].reduce((sum, count) => sum + count, 0);
  return {
    opsPerSecond: (consumers.reduce((sum, { batches }) => sum + batches, 0) * load.values.length) / seconds,
    p50Ms: latency.percentileMs(50),
    p99Ms: latency.percentileMs(99),
    failures: missing + rejected,
    serverCores: cores,
    loadCores: (user + system) / 1e6 / seconds,
  };
}

/**
 * Returns a function that takes a batch number and either appends the batch or creates the stream. The appends
 * have a producer ID, so they are applied in order.
 */
function producerOf(
  connection: Http2Connection,
  { stream, values }: ConsumerLoad,
): (batch: number, action: 'create' | 'append') => Promise<void> {
  const calls = new PipelinedCalls<ProduceRequest, ProduceResponse>(
    (events) => new GrpcStream(connection, StreamService.method.produce, events),
  );
  const messages = values.map((value) => ({ value }));
  return async (batch, action) => {
    const requestId = BigInt(batch);
    const content =
      action === 'create'
        ? { create: { contentType: 'text/plain' } }
        : { messages, producer: { id: 'bench', sequence: requestId } };
    const request = create(ProduceRequestSchema, { requestId, append: { stream, ...content } });
    expectOutcome((await calls.call(requestId, request)).outcome, 'append');
  };
}

/** Consumes a stream as server-sent events, tracking only its offset. */
class Consumer {
  /** Number of batches received. */
  batches = 0;
  readonly #socket: Socket;

  private constructor(socket: Socket) {
    this.#socket = socket;
  }

  static async open(
    port: number,
    { stream, values, warmUpMs, batchesPerSecond }: ConsumerLoad,
    { sentMs, latency }: { readonly sentMs: readonly number[]; readonly latency: LatencyHistogram },
  ): Promise<Consumer> {
    const reader = new OffsetReader();
    const subscribed = Promise.withResolvers<void>();
    const firstMeasured = (warmUpMs / 1000) * batchesPerSecond;
    const callback = (length: number): boolean => {
      const nowMs = performance.now();
      const until = ((reader.push(received.subarray(0, length)) ?? 1) - 1) / values.length;
      for (; consumer.batches < until; consumer.batches++) {
        const batch = consumer.batches;
        if (batch >= firstMeasured) latency.record(nowMs - (sentMs[batch] ?? nowMs));
      }
      subscribed.resolve();
      return true;
    };
    const socket = connect({ port, host, onread: { buffer: received, callback } });
    const consumer = new Consumer(socket);
    await once(socket, 'connect');
    socket.on('error', subscribed.reject);
    socket.write(`GET /streams/${stream}?offset=-1&live=sse HTTP/1.1\r\nHost: ${host}\r\n\r\n`);
    await subscribed.promise;
    return consumer;
  }

  async close(): Promise<void> {
    this.#socket.destroy();
  }
}
