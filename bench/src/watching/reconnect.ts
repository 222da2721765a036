// SPDX-License-Identifier: Apache-2.0
// Measures how a node and its redirects are affected when all watch clients reconnect at once.
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { memoryOf } from '../machine/memory.ts';
import { reserveCore } from '../machine/own-core.ts';
import { Visitor, visitorThread } from '../redirects/visitors.ts';
import { median } from '../report/rounds.ts';
import { sendJson } from '../shortlink/http-api.ts';
import type { IdleClients } from './idle-clients.ts';

export interface ReconnectTimes {
  /** Time from the reconnect until every client has received a bookmark. */
  readonly allBookmarkedMs: number;
  /**
   * The p99 redirect latency while the watch clients are idle. `p99MeanwhileMs` is the p99 latency while the clients
   * disconnect and reconnect.
   */
  readonly p99BeforeMs: number;
  readonly p99MeanwhileMs: number;
}

/** Each time is the median over all rounds. */
export interface Reconnects {
  readonly onSharedCores: ReconnectTimes;
  /**
   * The times that are measured while one core is reserved for the redirect threads and the visitor. Undefined if no
   * core can be reserved.
   */
  readonly onOwnCore: ReconnectTimes | undefined;
  /**
   * The node's memory use before the first reconnect. `bytesAfter` is its memory use after the last reconnect. Both are
   * measured after the node has been idle for a minute.
   */
  readonly bytesBefore: number;
  readonly bytesAfter: number;
}

const code = 'visited';
const restMs = 60_000;
/**
 * A pause before the baseline measurement, so that garbage collection from the previous round does not affect the
 * baseline.
 */
const settleMs = 1000;
/** The duration of the baseline measurement, which is long enough for every client to receive a bookmark. */
const beforeMs = 5000;

/** `clients` must be connected. */
export async function measureReconnects(node: TestNode, clients: IdleClients, times: number): Promise<Reconnects> {
  const pid = node.pid();
  const bytesBefore = await bytesAtRest(pid);
  await sendJson(node, 'POST', 'links', { url: 'https://example.com/', code });
  const visitor = await Visitor.start(`${node.redirect}/${code}`);
  const onSharedCores = await measureTimes(visitor, clients, times);
  const hasOwnCore = reserveCore([pid, process.pid], ['redirect', visitorThread]);
  const onOwnCore = hasOwnCore ? await measureTimes(visitor, clients, times) : undefined;
  await visitor.stop();
  return { onSharedCores, onOwnCore, bytesBefore, bytesAfter: await bytesAtRest(pid) };
}

async function measureTimes(visitor: Visitor, clients: IdleClients, times: number): Promise<ReconnectTimes> {
  const rounds: ReconnectTimes[] = [];
  while (rounds.length < times) {
    await sleep(settleMs);
    await visitor.take();
    await sleep(beforeMs);
    const p99BeforeMs = (await visitor.take()).p99Ms;
    const allBookmarkedMs = await clients.reconnect();
    rounds.push({ allBookmarkedMs, p99BeforeMs, p99MeanwhileMs: (await visitor.take()).p99Ms });
  }
  const of = (name: keyof ReconnectTimes): number => median(rounds.map((round) => round[name]));
  return {
    allBookmarkedMs: of('allBookmarkedMs'),
    p99BeforeMs: of('p99BeforeMs'),
    p99MeanwhileMs: of('p99MeanwhileMs'),
  };
}

async function bytesAtRest(pid: number): Promise<number> {
  await sleep(restMs);
  return defined(memoryOf(pid), 'memory of the node').ownBytes;
}
