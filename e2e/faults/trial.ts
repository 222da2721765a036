// SPDX-License-Identifier: Apache-2.0
// Injects one fault under load, heals it, and checks what the clients observed.
import type { HistoryEvent } from '../checkers/models/history.ts';
import type { KvOutput } from '../checkers/models/kv.ts';
import type { LinkInput, LinkOutput } from '../checkers/models/link.ts';
import { KeyWorkload } from '../harness/key-workload.ts';
import type { KeyInput } from '../harness/keys-api.ts';
import { createLink, staleRedirectReason } from '../harness/links-api.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';
import { Workload } from '../harness/workload.ts';
import type { FaultyCluster } from './cluster/faulty-cluster.ts';
import type { Fault, FaultContext } from './kinds/fault.ts';
import type { KnownLinks } from './known-links.ts';

/** A healed cluster must accept writes within this time. The limit is generous, because the machine may be busy. */
const acceptsWithinMs = 120_000;
const lightLoad = { clients: 5, pauseMs: 60, createPauseMs: 120, apiReads: 0.3, visitors: 2 };

export interface Trial {
  readonly fault: string;
  /** The affected nodes and the fault's details. */
  readonly what: string;
  readonly lastedMs: number;
  readonly operations: number;
  /** The number of operations whose outcome is unknown. Stale redirects are not included. */
  readonly unanswered: number;
  /** The number of redirects that were marked as possibly stale. */
  readonly stale: number;
  readonly slowestMs: number;
  /** Time from the end of the fault until every node had accepted a write. */
  readonly acceptedMs: number;
  readonly problems: readonly string[];
}

export interface Histories {
  readonly link: readonly HistoryEvent<LinkInput, LinkOutput>[];
  readonly kv: readonly HistoryEvent<KeyInput, KvOutput>[];
}

/**
 * Runs one trial. Earlier trials have recorded their links in `known`. This trial verifies those links and then adds
 * its own.
 */
export async function tryFault(
  fault: Fault,
  stage: FaultContext,
  known: KnownLinks,
): Promise<{ readonly trial: Trial; readonly histories: Histories }> {
  const { targets } = stage.cluster;
  await using links = new Workload(targets, lightLoad);
  await using keys = new KeyWorkload(targets);
  const problems: string[] = [];
  const noteFailure = (error: unknown): void => void problems.push(String(error));
  await links.awaitWrites(20).catch(noteFailure);
  const startMs = performance.now();
  const what = await fault.inflict(stage, links).catch((error: unknown) => {
    noteFailure(error);
    return 'the fault could not be injected or healed';
  });
  const healedMs = performance.now();
  await awaitAllNodesWritable(targets).catch(noteFailure);
  const acceptedMs = performance.now() - healedMs;
  await Promise.all([links.stop(), keys.stop()]);
  problems.push(...keys.problems());
  // Lost writes can be detected only if the cluster responds.
  if (problems.length === 0)
    await lossesOf(stage.cluster, links, known).then((losses) => problems.push(...losses), noteFailure);
  const stale = links.unanswered.filter(({ what: reason }) => reason.endsWith(staleRedirectReason)).length;
  const trial = {
    fault: fault.name,
    what,
    lastedMs: healedMs - startMs,
    operations: links.operations + keys.history.length / 2,
    unanswered: links.unanswered.length - stale + keys.history.filter(({ type }) => type === 'info').length,
    stale,
    slowestMs: links.slowestMs,
    acceptedMs,
    problems,
  };
  return { trial, histories: { link: links.history, kv: keys.history } };
}

/** Waits until every node accepts a write. */
async function awaitAllNodesWritable(nodes: readonly TestNode[]): Promise<void> {
  const accepts = async (node: TestNode): Promise<boolean> =>
    createLink(node, { url: 'https://example.com/' }).then(
      ({ status }) => status === 201,
      () => false,
    );
  const each = nodes.map(async (node) =>
    eventually(`node${node.index} to accept a write`, async () => accepts(node), acceptsWithinMs),
  );
  await Promise.all(each);
}

/** Checks the workload's history, and reads back all of its links. */
async function lossesOf(cluster: FaultyCluster, links: Workload, known: KnownLinks): Promise<readonly string[]> {
  await cluster.ready();
  const losses: string[] = [];
  for (const node of cluster.targets) losses.push(...(await links.problems(node)));
  losses.push(...(await known.problems(cluster.targets)));
  if (losses.length === 0) await known.learn(cluster.targets, links);
  return losses;
}
