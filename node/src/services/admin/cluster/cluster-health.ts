// SPDX-License-Identifier: Apache-2.0
// Combines the health problems of all nodes. A node without a current report counts as unknown.
import { healthStates, knownProblem, onePerState, problemIf } from '@shortlink/common/admin/health-states.ts';
import type { ClusterProblem, HealthProblem, HealthState } from '@shortlink/common/admin/health-states.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import type { NodeStatus } from '../../../ports/admin.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { RingNode } from '../../../ports/ring-report.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { asServiceError } from '../../shared/result-errors.ts';

interface OwnStatus extends Pick<NodeStatus, 'nodeId' | 'name' | 'problems'> {
  readonly map: { readonly nodes: readonly { readonly id: NodeId; readonly name: string }[] } | undefined;
}

interface Reports {
  readonly nodes: readonly Pick<RingNode, 'id' | 'state' | 'problems'>[];
}

/** Returns the cluster's problems, at most two seconds old. It never fails. */
export type RecentProblems = () => Promise<readonly HealthProblem[]>;

const reuseMs = 2000;
/** Limits the delay that an unresponsive meta group leader adds to a request. */
const timeoutMs = 500;

/** Returns one problem for each state that any node is in, most severe first. */
export function clusterProblems(own: OwnStatus, ring: Reports | undefined): readonly ClusterProblem[] {
  if (own.map === undefined)
    return [{ reason: 'NodeUnknown', message: 'the cluster has not formed yet', nodes: [own.name] }];
  const all = own.map.nodes.flatMap(({ id, name }) => {
    const problems = (id === own.nodeId ? own.problems : undefined) ?? reportedBy(id, ring);
    return onePerState(problems).map((problem) => ({ ...problem, name }));
  });
  return onePerState(all).map(({ reason, message }) => ({
    reason,
    message,
    nodes: all.filter((one) => one.reason === reason).map(({ name }) => name),
  }));
}

function reportedBy(id: NodeId, ring: Reports | undefined): readonly HealthProblem[] {
  if (ring === undefined)
    return problemIf('NodeUnknown', 'the meta group leader, which collects the reports, is unreachable');
  const { state, problems } = ring.nodes.find((node) => node.id === id) ?? {};
  // The problems in a silent node's last report may have been fixed since.
  if (state !== 'ALIVE') return problemIf('NodeUnknown', 'the node sends no heartbeats');
  if (problems !== undefined) return problems.map(knownProblem);
  return problemIf('NodeUnknown', 'the node is starting, and has not sent a report yet');
}

/** Returns the severity of the first problem. */
export function healthStatus([worst]: readonly HealthProblem[]): HealthState['severity'] | 'healthy' {
  return worst === undefined ? 'healthy' : healthStates[worst.reason].severity;
}

/** Returns why a node cannot commit its clicks, if that is the case. */
export function whyClicksAreHeld(problems: readonly HealthProblem[]): string | undefined {
  return problems.find(({ reason }) => reason === 'ClicksHeld')?.message;
}

/** Lets frequent requests share one call to the meta group leader. */
export function newRecentProblems({ shards, clock }: Pick<ServiceDependencies, 'shards' | 'clock'>): RecentProblems {
  const request = async (type: 'status' | 'ring') =>
    shards.admin({ type }, callWithin(clock, timeoutMs)).catch((error: unknown) => void asServiceError(error));
  const read: RecentProblems = async () => {
    const [own, ring] = await Promise.all([request('status'), request('ring')]);
    if (own?.type !== 'status') return problemIf('NodeUnknown', 'the engine thread does not respond');
    return clusterProblems(own.status, ring?.type === 'ring' ? ring.report : undefined);
  };
  let last: { readonly atMs: number; readonly problems: ReturnType<RecentProblems> } | undefined;
  return async () => {
    const nowMs = clock.monotonicMs();
    if (last === undefined || nowMs - last.atMs >= reuseMs) last = { atMs: nowMs, problems: read() };
    return last.problems;
  };
}
