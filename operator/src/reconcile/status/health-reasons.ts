// SPDX-License-Identifier: Apache-2.0
// Maps the nodes' health states to the reasons of conditions.
import { healthStates } from '@shortlink/common/admin/health-states.ts';
import type { HealthReason, HealthState, Work } from '@shortlink/common/admin/health-states.ts';
import type { Verdict } from './verdict.ts';

const conditionOfWork: Readonly<Record<Work, string>> = {
  uploads: 'UploadsHealthy',
  checkpoints: 'UploadsHealthy',
  backups: 'BackupsCurrent',
  clicks: 'JobsHealthy',
  retention: 'JobsHealthy',
};

/** UploadsHealthy has its own names for these states. */
const uploadReasons: Partial<Record<HealthReason, string>> = { ObjectStoreFailing: 'Failing', UploadsBehind: 'Behind' };

/** Returns how a state appears in a condition, or undefined if it does not affect that condition. */
export function reasonIn(type: string, state: HealthReason): Pick<Verdict, 'reason' | 'status'> | undefined {
  const { severity, affects }: HealthState = healthStates[state];
  if (type === 'Degraded') return severity === 'critical' ? { reason: state, status: 'True' } : undefined;
  if (!affects.some((work) => conditionOfWork[work] === type)) return undefined;
  const reason = (type === 'UploadsHealthy' ? uploadReasons[state] : undefined) ?? state;
  return { reason, status: severity === 'unknown' ? 'Unknown' : 'False' };
}
