// SPDX-License-Identifier: Apache-2.0
import type { Json } from '@shortlink/api/operation.ts';
import type { health } from '@shortlink/api/resources/cluster-status.ts';
import { healthStates } from '@shortlink/common/admin/health-states.ts';
import type { ClusterProblem, HealthState } from '@shortlink/common/admin/health-states.ts';
import { healthStatus } from '../../../services/admin/cluster/cluster-health.ts';

/** Only administrators may read the names and errors of backups. */
export function healthJson(problems: readonly ClusterProblem[], isAdmin: boolean): Json<typeof health> {
  return {
    status: healthStatus(problems),
    problems: problems.map(({ reason, message, nodes }) => {
      const { severity, affects, meaning }: HealthState = healthStates[reason];
      const isVisible = isAdmin || affects.some((work) => work !== 'backups');
      return { reason, severity, affects, meaning, nodes, ...(isVisible && { message }) };
    }),
  };
}
