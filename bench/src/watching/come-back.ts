// SPDX-License-Identifier: Apache-2.0
// Measures what it costs a node and its visitors when all clients that watch come back at once.
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import { memoryOf } from '../machine/memory.ts';
import { Visitor } from '../redirects/visitors.ts';
import type { Visits } from '../redirects/visitors.ts';
import { median } from '../report/rounds.ts';
import { pidOf } from '../shortlink/dev-cluster.ts';
import type { NodeOfCluster } from '../shortlink/dev-cluster.ts';
import { sendJson } from '../shortlink/http-api.ts';
import type { IdleClients } from './idle-clients.ts';

/** While the clients are only connected, and while they leave and come back. */
export interface RedirectTimes {
  readonly p99BeforeMs: number;
  readonly p99MeanwhileMs: number;
}

/** Times are medians. */
export interface ComeBack {
  /** From the moment at which all came back until each has a mark. */
  readonly markedMs: number;
  readonly redirects: RedirectTimes;
  /** Of a node that nobody watches: what the busy cores cost any program on this machine. */
  readonly bystanderRedirects: RedirectTimes;
  /** Memory of the node after a minute of rest, before the first time and after the last one. */
  readonly bytesBefore: number;
  readonly bytesAfter: number;
}

const code = 'visited';
const restMs = 60_000;
/** Each client gets a mark in this time. */
const beforeMs = 5000;

/** `clients` must be connected. */
export async function measureComeBack(
  node: NodeOfCluster,
  bystander: NodeOfCluster,
  clients: IdleClients,
  times: number,
): Promise<ComeBack> {
  const bytesBefore = await bytesAtRest(node);
  const visitors = [await visitorOf(node), await visitorOf(bystander)];
  const take = async (): Promise<readonly Visits[]> => Promise.all(visitors.map(async (visitor) => visitor.take()));
  const rounds: { markedMs: number; before: readonly Visits[]; meanwhile: readonly Visits[] }[] = [];
  for (let i = 0; i < times; i++) {
    await sleep(beforeMs);
    const before = await take();
    const markedMs = await clients.comeBack();
    rounds.push({ markedMs, before, meanwhile: await take() });
  }
  for (const visitor of visitors) await visitor.stop();
  const timesOf = (i: number): RedirectTimes => ({
    p99BeforeMs: median(rounds.map(({ before }) => defined(before[i], 'visits').p99Ms)),
    p99MeanwhileMs: median(rounds.map(({ meanwhile }) => defined(meanwhile[i], 'visits').p99Ms)),
  });
  return {
    markedMs: median(rounds.map(({ markedMs }) => markedMs)),
    redirects: timesOf(0),
    bystanderRedirects: timesOf(1),
    bytesBefore,
    bytesAfter: await bytesAtRest(node),
  };
}

async function visitorOf(node: NodeOfCluster): Promise<Visitor> {
  await sendJson(node, 'POST', 'links', { url: 'https://example.com/', code });
  return Visitor.start(`http://${node.redirect}/${code}`);
}

async function bytesAtRest(node: NodeOfCluster): Promise<number> {
  await sleep(restMs);
  return defined(memoryOf(defined(pidOf(node)[0], 'process id')), 'memory of the node').ownBytes;
}
