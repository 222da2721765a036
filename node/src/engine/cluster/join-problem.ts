// SPDX-License-Identifier: Apache-2.0
import type { JoinProblem } from '../../ports/admin.ts';

export interface Refusal {
  readonly message: string;
  readonly reason?: JoinProblem['reason'] | undefined;
}

/**
 * Classifies a failed attempt to join.
 * @param failures the errors of the requests that got no response. gRPC reports TLS errors only as text.
 */
export function joinProblem(refusal: Refusal | undefined, failures: readonly string[]): JoinProblem {
  if (refusal !== undefined) return { reason: refusal.reason ?? 'Rejected', message: refusal.message };
  const tls = failures.find((cause) => cause.includes('certificate'));
  return tls === undefined
    ? { reason: 'Unreachable', message: failures[0] ?? 'cluster.join has no address of another node' }
    : { reason: 'CertificateRejected', message: `${tls}; all regions need the same CA` };
}
