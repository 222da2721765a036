// SPDX-License-Identifier: Apache-2.0
// Measures node memory while small and large stream messages are written and read.
import { createHash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { describeMachine } from '../machine/machine.ts';
import type { Machine } from '../machine/machine.ts';
import { residentBytesOf } from '../machine/memory.ts';
import type { Processes } from '../machine/processes.ts';
import { renderTable } from '../report/text.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { appendTarget, untilStreamsWork } from '../streams/append-target.ts';
import type { BenchPlan } from './plan.ts';

interface MessagesResult {
  readonly messageBytes: number;
  readonly appendedBytesPerSecond: number;
  readonly readBytesPerSecond: number;
  /**
   * The highest RSS of any single node before the first message. The next two fields hold the highest RSS during writes
   * and during reads.
   */
  readonly idleBytes: number;
  readonly writingBytes: number;
  readonly readingBytes: number;
}

export interface MessagesReport {
  readonly machine: Machine;
  readonly results: readonly MessagesResult[];
  readonly text: string;
}

const mib = 2 ** 20;
const messageSizes = [mib, 256 * mib];
/** Total bytes appended for each message size. */
const volumeBytes = 256 * mib;
const pieceBytes = 256 * 1024;
const nodes = 3;
const sampleMs = 100;
const type = { 'content-type': 'application/octet-stream' };

/**
 * For each message size, starts a new cluster, appends the same total number of bytes, and reads the messages back
 * through another node.
 */
export async function benchMessages(plan: BenchPlan, processes: Processes): Promise<MessagesReport> {
  const machine = describeMachine(plan.directory);
  const results: MessagesResult[] = [];
  for (const [i, messageBytes] of messageSizes.entries()) {
    plan.progress(`messages of ${messageBytes / mib} MiB`);
    const directory = join(plan.directory, `messages-${messageBytes / mib}`);
    mkdirSync(directory);
    const cluster = await startCluster(processes, {
      directory: join(directory, 'shortlink'),
      nodes,
      // Use new ports, because those of the previous cluster may not be free yet.
      basePort: plan.basePort + nodes * i,
      settings: [],
    });
    await untilStreamsWork(appendTarget(cluster, 'first', Buffer.from('first')));
    results.push(await measureSize(cluster, messageBytes));
    await processes.stopAll();
  }
  return { machine, results, text: render(results) };
}

async function measureSize(cluster: TestCluster, messageBytes: number): Promise<MessagesResult> {
  const [writer, reader] = [0, 1].map((i) => `${defined(cluster.nodes[i], 'node').live}/streams/films`);
  const piece = Buffer.alloc(pieceBytes, 'film ');
  const hash = createHash('sha256');
  await request(`${writer}`, { method: 'PUT', headers: type });
  const idleBytes = memoryPeak(cluster).stop();
  const written = memoryPeak(cluster);
  for (let sent = 0; sent < volumeBytes; sent += messageBytes) {
    const pieces = function* () {
      for (let from = 0; from < messageBytes; from += pieceBytes) {
        hash.update(piece);
        yield piece;
      }
    };
    const body = ReadableStream.from(pieces());
    await request(`${writer}`, { method: 'POST', headers: type, body, duplex: 'half' });
  }
  const writing = written.stop();
  const appendedBytesPerSecond = volumeBytes / written.seconds();
  const readWatch = memoryPeak(cluster);
  if ((await digestOf(`${reader}`)) !== hash.digest('hex'))
    throw new Error('the messages that were read differ from those written');
  const reading = readWatch.stop();
  const readBytesPerSecond = volumeBytes / readWatch.seconds();
  const memory = { idleBytes, writingBytes: writing, readingBytes: reading };
  return { messageBytes, appendedBytesPerSecond, readBytesPerSecond, ...memory };
}

async function request(url: string, init?: RequestInit & { readonly duplex?: 'half' }): Promise<Response> {
  const response = await fetch(url, init);
  if (!response.ok) throw new Error(`${url}: ${response.status} ${await response.text()}`);
  return response;
}

async function digestOf(url: string): Promise<string> {
  const hash = createHash('sha256');
  for (let offset = '-1', isAtEnd = false; !isAtEnd;) {
    const response = await request(`${url}?offset=${offset}`);
    for await (const piece of defined(response.body ?? undefined, 'body')) hash.update(piece);
    offset = response.headers.get('stream-next-offset') ?? offset;
    isAtEnd = response.headers.has('stream-up-to-date');
  }
  return hash.digest('hex');
}

/** Samples the RSS of all nodes until `stop` is called. `stop` returns the highest RSS of any single node. */
function memoryPeak({ pids }: TestCluster) {
  const startedMs = performance.now();
  let endedMs = startedMs;
  let peak = 0;
  const look = (): void => {
    for (const pid of pids()) peak = Math.max(peak, residentBytesOf(pid));
  };
  look();
  const timer = setInterval(look, sampleMs);
  return {
    stop: (): number => {
      clearInterval(timer);
      endedMs = performance.now();
      look();
      return peak;
    },
    seconds: (): number => (endedMs - startedMs) / 1000,
  };
}

function render(results: readonly MessagesResult[]): string {
  const whole = (bytes: number): string => Math.round(bytes / mib).toLocaleString('en-US');
  const rows = results.map((one) => [
    whole(one.messageBytes),
    whole(one.appendedBytesPerSecond),
    whole(one.readBytesPerSecond),
    whole(one.idleBytes),
    whole(one.writingBytes),
    whole(one.readingBytes),
  ]);
  const columns = ['MiB per message', 'appended MiB/s', 'read MiB/s', 'peak node MiB: idle', 'writing', 'reading'];
  return [
    `${volumeBytes / mib} MiB of messages of each size, appended sequentially to a new three-node cluster`,
    renderTable(columns, rows),
  ].join('\n\n');
}
