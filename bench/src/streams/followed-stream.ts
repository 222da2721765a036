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
import { PlaceReader } from './place-reader.ts';

export interface FollowedLoad {
  readonly stream: string;
  readonly followers: number;
  readonly batchesPerSecond: number;
  /** The messages of a batch. */
  readonly values: readonly Buffer[];
  readonly warmUpMs: number;
  readonly measureMs: number;
}

const host = '127.0.0.1';
const arrivalLimitMs = 10_000;
const pollMs = 20;
/** All followers read into it. With a new buffer for each read, their garbage would take a quarter of a core from the nodes. */
const received = Buffer.alloc(2 ** 20);

/**
 * Appends batches at a steady rate while followers on all nodes read them. The latency is that of one batch at one follower, from
 * the time when it was sent. Each follower must get every number.
 */
export async function measureFollowers(cluster: TestCluster, load: FollowedLoad): Promise<Round> {
  const sentMs: number[] = [];
  const latency = new LatencyHistogram();
  const writer = await Http2Connection.open(defined(cluster.nodes[0], 'the leader').grpc);
  const append = producerOf(writer, load);
  await append('create');
  const followers: Follower[] = [];
  for (let i = 0; i < load.followers; i++) {
    const node = defined(cluster.nodes[i % cluster.nodes.length], 'a node');
    followers.push(await Follower.open(Number(new URL(node.live).port), load, { sentMs, latency }));
  }
  const total = Math.floor(((load.warmUpMs + load.measureMs) / 1000) * load.batchesPerSecond);
  const serverCores = coresUsedBy(cluster.pids());
  const cpu = process.cpuUsage();
  const startMs = performance.now();
  const result = await runOpenLoop(
    async (i) => {
      sentMs[i] = performance.now();
      await append(i);
    },
    { perSecond: load.batchesPerSecond, warmUpMs: load.warmUpMs, measureMs: load.measureMs },
  );
  const giveUpMs = performance.now() + arrivalLimitMs;
  while (followers.some(({ batches }) => batches < total) && performance.now() < giveUpMs)
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  const seconds = (performance.now() - startMs) / 1000;
  const { user, system } = process.cpuUsage(cpu);
  const cores = serverCores();
  await Promise.all([writer, ...followers].map(async (one) => one.close()));
  const missing = followers.reduce((sum, { batches }) => sum + total - batches, 0);
  const refused = [...result.failures.values()].reduce((sum, count) => sum + count, 0);
  return {
    opsPerSecond: (followers.reduce((sum, { batches }) => sum + batches, 0) * load.values.length) / seconds,
    p50Ms: latency.percentileMs(50),
    p99Ms: latency.percentileMs(99),
    failures: missing + refused,
    serverCores: cores,
    loadCores: (user + system) / 1e6 / seconds,
  };
}

/** Returns a function that creates the stream, or appends the batch with this number. A producer's batches take effect in their order. */
function producerOf(
  connection: Http2Connection,
  { stream, values }: FollowedLoad,
): (batch: number | 'create') => Promise<void> {
  const calls = new PipelinedCalls<ProduceRequest, ProduceResponse>(
    (events) => new GrpcStream(connection, StreamService.method.produce, events),
  );
  const messages = values.map((value) => ({ value }));
  return async (batch) => {
    const requestId = batch === 'create' ? 0n : BigInt(batch);
    const content =
      batch === 'create'
        ? { create: { contentType: 'text/plain' } }
        : { messages, producer: { id: 'bench', sequence: requestId } };
    const request = create(ProduceRequestSchema, { requestId, append: { stream, ...content } });
    expectOutcome((await calls.call(requestId, request)).outcome, 'append');
  };
}

/** Reads a stream as server-sent events, and looks only at how far it has come. */
class Follower {
  /** How many batches have come. */
  batches = 0;
  readonly #socket: Socket;

  private constructor(socket: Socket) {
    this.#socket = socket;
  }

  static async open(
    port: number,
    { stream, values, warmUpMs, batchesPerSecond }: FollowedLoad,
    { sentMs, latency }: { readonly sentMs: readonly number[]; readonly latency: LatencyHistogram },
  ): Promise<Follower> {
    const reader = new PlaceReader();
    const firstMeasured = (warmUpMs / 1000) * batchesPerSecond;
    const callback = (length: number): boolean => {
      const nowMs = performance.now();
      const until = ((reader.push(received.subarray(0, length)) ?? 1) - 1) / values.length;
      for (; follower.batches < until; follower.batches++)
        if (follower.batches >= firstMeasured) latency.record(nowMs - (sentMs[follower.batches] ?? nowMs));
      return true;
    };
    const socket = connect({ port, host, onread: { buffer: received, callback } });
    const follower = new Follower(socket);
    await once(socket, 'connect');
    socket.on('error', () => socket.destroy());
    socket.write(`GET /streams/${stream}?offset=-1&live=sse HTTP/1.1\r\nHost: ${host}\r\n\r\n`);
    return follower;
  }

  async close(): Promise<void> {
    this.#socket.destroy();
  }
}
