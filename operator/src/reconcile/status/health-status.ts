// SPDX-License-Identifier: Apache-2.0
// Derives conditions, `status.problems` and events from the health problems that the nodes report.
import { healthStates } from '@shortlink/common/admin/health-states.ts';
import type { ClusterProblem } from '@shortlink/common/admin/health-states.ts';
import type { ShortLinkCluster, ShortLinkClusterStatus } from '../../crd/shortlink-cluster.gen.ts';
import type { Observed } from '../../plan/observed.ts';
import type { ClusterEvent } from './event-table.ts';
import { reasonIn } from './health-reasons.ts';
import { sentence } from './sentence.ts';
import { verdict } from './verdict.ts';
import type { Verdict } from './verdict.ts';

function problemsOf({ clusterState }: Observed): readonly ClusterProblem[] {
  const message = 'No node reports the health of the cluster';
  return clusterState?.problems ?? [{ reason: 'NodeUnknown', message, nodes: [] }];
}

function textOf({ nodes, message }: ClusterProblem): string {
  return sentence(
    nodes.length === 0 ? message : `${nodes.length === 1 ? 'Node' : 'Nodes'} ${nodes.join(', ')}: ${message}`,
  );
}

export const jobsRunning: Verdict = verdict(
  'JobsHealthy',
  'Running',
  'Clicks are committed, and retention is applied.',
);

export function partitionVerdict(observed: Observed): Verdict | undefined {
  const problem = problemsOf(observed).find(({ reason }) => reason === 'PeersDisconnected');
  return problem && verdict('Degraded', 'PeersDisconnected', textOf(problem));
}

/** Replaces a verdict with the most severe problem that affects its condition, unless the verdict is as bad already. */
export function withHealth(own: Verdict, observed: Observed): Verdict {
  if (own.reason === 'NoObjectStore' || own.reason === 'QuorumLost') return own;
  for (const problem of problemsOf(observed)) {
    const text = reasonIn(own.type, problem.reason);
    // The operator's own diagnosis names the cause of rejected writes.
    if (text === undefined || (problem.reason === 'WritesRejected' && own.status === 'True')) continue;
    const isCritical = healthStates[problem.reason].severity === 'critical';
    if (!isCritical && (own.status === 'False' || own.status === text.status)) return own;
    return { type: own.type, status: text.status, reason: text.reason, message: textOf(problem) };
  }
  return own;
}

export function problemsStatus(observed: Observed): Pick<ShortLinkClusterStatus, 'problems'> {
  const problems = problemsOf(observed).map(({ reason }) => reason);
  return problems.length === 0 ? {} : { problems };
}

/** Returns an event for each problem that the status does not list yet. Unknown states are normal in a restart. */
export function newHealthEvents(cluster: ShortLinkCluster, { clusterState }: Observed): readonly ClusterEvent[] {
  return (clusterState?.problems ?? [])
    .filter(({ reason }) => cluster.status?.problems?.includes(reason) !== true)
    .map((problem) => ({
      regarding: cluster,
      action: 'CheckHealth',
      type: healthStates[problem.reason].severity === 'unknown' ? 'Normal' : 'Warning',
      reason: problem.reason,
      note: textOf(problem),
    }));
}
