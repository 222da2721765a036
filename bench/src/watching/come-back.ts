// SPDX-License-Identifier: Apache-2.0
// Measures what it costs a node and its visitors when all clients that watch come back at once.
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import { memoryOf } from '../machine/memory.ts';
import { Visitor } from '../redirects/visitors.ts';
import { median } from '../report/rounds.ts';
import { pidOf } from '../shortlink/dev-cluster.ts';
import type { NodeOfCluster } from '../shortlink/dev-cluster.ts';
import { sendJson } from '../shortlink/http-api.ts';
import type { IdleClients } from './idle-clients.ts';

/** Times are medians. */
export interface ComeBack {
  /** From the moment at which all came back until each has a mark. */
  readonly markedMs: number;
  /** Of redirects, while the clients are only connected, and while they leave and come back. */
  readonly p99BeforeMs: number;
  readonly p99MeanwhileMs: number;
  /** Memory of the node after a minute of rest, before the first time and after the last one. */
  readonly bytesBefore: number;
  readonly bytesAfter: number;
}

const code = 'visited';
const restMs = 60_000;
/** Each client gets a mark in this time. */
const beforeMs = 5000;

/** `clients` must be connected. */
export async function measureComeBack(node: NodeOfCluster, clients: IdleClients, times: number): Promise<ComeBack> {
  await sendJson(node, 'POST', 'links', { url: 'https://example.com/', code });
  const bytesBefore = await bytesAtRest(node);
  const visitor = await Visitor.start(`http://${node.redirect}/${code}`);
  const rounds = [];
  for (let i = 0; i < times; i++) {
    await sleep(beforeMs);
    const before = await visitor.take();
    const markedMs = await clients.comeBack();
    rounds.push({ markedMs, before, meanwhile: await visitor.take() });
  }
  await visitor.stop();
  return {
    markedMs: median(rounds.map(({ markedMs }) => markedMs)),
    p99BeforeMs: median(rounds.map(({ before }) => before.p99Ms)),
    p99MeanwhileMs: median(rounds.map(({ meanwhile }) => meanwhile.p99Ms)),
    bytesBefore,
    bytesAfter: await bytesAtRest(node),
  };
}

async function bytesAtRest(node: NodeOfCluster): Promise<number> {
  await sleep(restMs);
  return defined(memoryOf(defined(pidOf(node)[0], 'process id')), 'memory of the node').ownBytes;
}
