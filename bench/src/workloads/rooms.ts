// SPDX-License-Identifier: Apache-2.0
// Publishes at a fixed rate to many rooms on three nodes. Subscribers connect to the first two nodes, and publishers to
// all three.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { create } from '@bufbuild/protobuf';
import { ChannelCredentials, Client } from '@grpc/grpc-js';
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { PublishRequestSchema, RoomService } from '@shortlink/proto/rooms.ts';
import { metric } from '../../../e2e/harness/metric.ts';
import { roomsReady } from '../../../e2e/harness/rooms-ready.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { threadCpuSeconds } from '../load/cpu-time.ts';
import { memoryOf } from '../machine/memory.ts';
import type { Processes } from '../machine/processes.ts';
import { renderTable } from '../report/text.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { RoomSubscribers } from '../watching/room-subscribers.ts';
import type { BenchPlan } from './plan.ts';

const rooms = 100_000;
const connections = 5000;
const messagesPerSecond = 5000;
const messageBytes = 100;
/** The interval between publish requests. Each request contains all messages that are due in its interval. */
const intervalMs = 10;
/** Coprime with the number of rooms, so that messages visit every room in a scattered order. */
const roomStride = 7919;
/** Threads report their metrics once a second. */
const settleMs = 3000;

export async function benchRooms(plan: BenchPlan, processes: Processes): Promise<{ readonly text: string }> {
  const directory = join(plan.directory, 'shortlink');
  const { nodes } = await startCluster(processes, { directory, nodes: 3, basePort: plan.basePort, settings: [] });
  await roomsReady(nodes);
  await sleep(settleMs);
  const idle = await Promise.all(nodes.map(sample));
  plan.progress('subscribing clients');
  const ports = nodes.slice(0, 2).map(({ live }) => Number(new URL(live).port));
  using subscribers = new RoomSubscribers();
  await subscribers.open(ports, { connections, rooms });
  plan.progress('publishing');
  const warmUp = await publish(nodes, plan.warmUpMs);
  await sleep(settleMs);
  const warmUpReceived = subscribers.latenciesMs.splice(0).length;
  const before = await Promise.all(nodes.map(sample));
  const { published, seconds } = await publish(nodes, plan.measureMs);
  await sleep(settleMs);
  const after = await Promise.all(nodes.map(sample));
  const latencies = subscribers.latenciesMs.toSorted((a, b) => a - b);
  const quantile = (share: number): string => (latencies[Math.floor(share * (latencies.length - 1))] ?? 0).toFixed(1);
  const rows = nodes.map(({ name }, i) => {
    const [start, mid, end] = [defined(idle[i], name), defined(before[i], name), defined(after[i], name)];
    const cpu = ((end.cpuSeconds - mid.cpuSeconds) * 1e6) / published;
    const memory = (end.bytes - start.bytes) / 1e6;
    return [name, `${end.arrived - mid.arrived}`, cpu.toFixed(0), memory.toFixed(0), `${end.terms - start.terms}`];
  });
  const lost = warmUp.published + published - warmUpReceived - latencies.length;
  const text = [
    `${rooms} rooms on ${connections} connections; ${published} messages of ${messageBytes} bytes at ${(published / seconds).toFixed(0)}/s`,
    `lost: ${lost}; interruptions: ${subscribers.interruptions}; latency p50 ${quantile(0.5)} ms, p99 ${quantile(0.99)} ms`,
    renderTable(['node', 'messages from peers', 'CPU µs per message', 'added MB', 'new Raft terms'], rows),
  ].join('\n');
  return { text };
}

async function sample(node: TestNode) {
  const messages = async (event: string): Promise<number> =>
    metric(node, `shortlink_node_room_messages_total{event="${event}"`);
  return {
    cpuSeconds: [...threadCpuSeconds(node.pid()).values()].reduce((sum, seconds) => sum + seconds, 0),
    bytes: defined(memoryOf(node.pid()), 'memory of the node').ownBytes,
    arrived: (await messages('received')) + (await messages('unwanted')),
    terms: await metric(node, 'shortlink_node_raft_term'),
  };
}

/**
 * Each message starts with its scheduled send time, so that the measured latency includes any delay in the publisher.
 */
async function publish(
  nodes: readonly TestNode[],
  durationMs: number,
): Promise<{ published: number; seconds: number }> {
  const clients = nodes.map(({ grpc }) => new Client(grpc, ChannelCredentials.createInsecure()));
  const services = clients.map((client) => serviceClient(RoomService, client));
  const calls: Promise<unknown>[] = [];
  const startMs = performance.now();
  let published = 0;
  for (let turn = 0; turn * intervalMs < durationMs; turn++) {
    const dueMs = startMs + turn * intervalMs;
    if (dueMs > performance.now()) await sleep(dueMs - performance.now());
    const data = utf8(dueMs.toFixed(2).padEnd(messageBytes));
    const messages = Array.from({ length: (messagesPerSecond * intervalMs) / 1000 }, () => ({
      room: `room.${(published++ * roomStride) % rooms}`,
      data,
    }));
    calls.push(defined(services[turn % services.length], 'client').publish(create(PublishRequestSchema, { messages })));
  }
  await Promise.all(calls);
  for (const client of clients) client.close();
  return { published, seconds: (performance.now() - startMs) / 1000 };
}
