// SPDX-License-Identifier: Apache-2.0
// Publishes a node's health problems as metrics, and logs when each one begins and ends.
import { healthReasons, healthStates, onePerState } from '@shortlink/common/admin/health-states.ts';
import type { HealthProblem, HealthReason } from '@shortlink/common/admin/health-states.ts';
import type { Engine } from '../../engine/engine.ts';
import { clusterProblems } from '../../services/admin/cluster/cluster-health.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';

type ProblemLog = Readonly<Record<'debug' | 'info' | 'warn' | 'error', (fields: object, message: string) => void>>;

/** Unknown states are normal after every start and election. */
const logLevels = { critical: 'error', warning: 'warn', unknown: 'debug' } as const;

export function problemPublisher(
  metrics: MetricsSink,
  logger: ProblemLog,
): (problems: readonly HealthProblem[]) => void {
  const active = new Set<HealthReason>();
  return (problems) => {
    for (const reason of healthReasons) {
      const { severity, affects } = healthStates[reason];
      const problem = problems.find((one) => one.reason === reason);
      metrics.set('shortlink_node_health_problem', Number(problem !== undefined), { reason, severity });
      if (problem === undefined) {
        if (active.delete(reason) && severity !== 'unknown') logger.info({ reason }, 'health problem resolved');
      } else if (!active.has(reason)) {
        active.add(reason);
        logger[logLevels[severity]]({ reason, affects }, `health problem: ${problem.message}`);
      }
    }
  };
}

/** Returns the node's own problems. The meta group leader adds the unknown nodes, which cannot report themselves. */
export function problemsToPublish({ member, ring, volume: { nodeId, map } }: Engine): readonly HealthProblem[] {
  const problems = member.problems.all;
  const report = ring.report();
  if (report === undefined) return problems;
  const ofCluster = clusterProblems({ nodeId, name: nodeId, map, problems }, report);
  return onePerState([...problems, ...ofCluster.filter(({ reason }) => reason === 'NodeUnknown')]);
}
