// SPDX-License-Identifier: Apache-2.0
import { readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { assert, defined } from '@shortlink/common/assert.ts';
import { clusterStatus } from '../../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { LatencyHistogram } from '../load/latency.ts';
import { checkRedirects } from '../redirects/check-redirects.ts';
import { hasAllCopies } from '../shortlink/loaded-store.ts';
import { codeOf, urlOf } from '../shortlink/numbered-links.ts';
import { apiOf, stopwatch, until, whole } from './scale-phase.ts';
import type { Phase, Subject } from './scale-phase.ts';

const visitPauseMs = 20;
/** This many random links need the filter and index of nearly every chunk. */
const restartLinks = 200;

/** Kills the leader of the first shard. */
export async function crashRestart(subject: Subject): ReturnType<Phase> {
  const node = await subject.cluster.leader();
  return whileVisiting(subject, node, async () => {
    await node.kill();
    const seconds = stopwatch();
    await node.startUntilReady();
    const ready = seconds();
    await Promise.all(randomLinks(subject, restartLinks).map(async (link) => checkRedirects(node.redirect, [link])));
    return `${node.name} is ready after ${ready.toFixed(1)} s, and has served ${restartLinks} random links after ${seconds().toFixed(1)} s`;
  });
}

export async function firstBackup(subject: Subject): ReturnType<Phase> {
  const node = subject.cluster.node(0);
  const api = apiOf(node);
  return whileVisiting(subject, undefined, async () => {
    const seconds = stopwatch();
    const { id } = await api.createBackup({ body: { name: 'first' } });
    await until('the backup', async () => {
      const job = (await api.getBackupStatus()).jobs.find((one) => one.id === id);
      assert(job?.state !== 'failed', `the backup failed: ${job?.message}`);
      return job?.state === 'done';
    });
    const { last } = await api.getBackupStatus();
    return `backed up ${whole((last?.bytes ?? 0) / 1e6)} MB in ${seconds().toFixed(1)} s`;
  });
}

/** Kills the node with the most chunk data, and starts it with an empty volume. */
export async function replaceNode(subject: Subject): ReturnType<Phase> {
  const { cluster } = subject;
  const node = cluster.nodes.reduce((most, one) => (copiedBytes(one) > copiedBytes(most) ? one : most));
  const members = defined(await clusterStatus(node), 'the cluster status').nodes;
  const lostId = members.find(({ name }) => name === node.name)?.id;
  const isReplaced = async (): Promise<boolean> => {
    const status = await clusterStatus(node);
    return (
      status?.nodes.length === members.length &&
      status.nodes.every(({ id }) => id !== lostId) &&
      status.shards.every(({ replicas }) => replicas.every(({ role }) => role === 'voter'))
    );
  };
  return whileVisiting(subject, node, async () => {
    await node.kill();
    for (const name of readdirSync(node.folder))
      if (name !== 'config.yaml' && name !== 'log') rmSync(join(node.folder, name), { recursive: true });
    const seconds = stopwatch();
    node.start();
    await until('the new replicas', isReplaced);
    const replicas = `${node.name} has its replicas after ${seconds().toFixed(1)} s`;
    await until('the chunk copies', async () => hasAllCopies(cluster));
    const copies = `${whole(copiedBytes(node) / 1e6)} MB of chunk copies after ${seconds().toFixed(1)} s`;
    await checkRedirects(node.redirect, randomLinks(subject, restartLinks));
    return `${replicas}, and ${copies}`;
  });
}

function copiedBytes({ folder }: TestNode): number {
  return readdirSync(join(folder, 'chunks'), { recursive: true, withFileTypes: true }).reduce(
    (sum, { parentPath, name }) => sum + (statSync(join(parentPath, name), { throwIfNoEntry: false })?.size ?? 0),
    0,
  );
}

function randomLinks({ plan }: Subject, count: number): { readonly code: string; readonly url: string }[] {
  return Array.from({ length: count }, () => Math.floor(Math.random() * plan.links)).map((number) => ({
    code: codeOf(number),
    url: urlOf(number),
  }));
}

/** Checks random links, one at a time and on every node but `victim`, until `work` returns its report. */
async function whileVisiting(
  subject: Subject,
  victim: TestNode | undefined,
  work: () => Promise<string>,
): ReturnType<Phase> {
  const nodes = subject.cluster.nodes.filter((node) => node !== victim);
  const latency = new LatencyHistogram();
  const failures: unknown[] = [];
  const state = { visits: 0, isOver: false };
  const visit = async (): Promise<void> => {
    while (!state.isOver) {
      const { redirect } = defined(nodes[state.visits++ % nodes.length], 'a node');
      const seconds = stopwatch();
      await checkRedirects(redirect, randomLinks(subject, 1)).catch((error: unknown) => failures.push(error));
      latency.record(seconds() * 1000);
      await sleep(visitPauseMs);
    }
  };
  const [report] = await Promise.all([work().finally(() => (state.isOver = true)), visit()]);
  assert(failures.length === 0, `${report}, but ${failures.length} redirects failed: ${String(failures[0])}`);
  const [p99, max] = [99, 100].map((percent) => whole(latency.percentileMs(percent)));
  return [report, `${whole(state.visits)} concurrent redirects were correct: p99 ${p99} ms, maximum ${max} ms`];
}
