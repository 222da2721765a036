// SPDX-License-Identifier: Apache-2.0
// Converts the outcome of a proposal to the meta group into the response to an admin request.
import type { MetaResult } from '../../core/cluster/meta-commands.ts';
import type { AdminResponse } from '../../ports/admin.ts';

/** Why a request has no result. After `unavailable` it had no effect, and after `timeout` its outcome is unknown. */
export type NoResult = 'unavailable' | 'timeout';

export const noLeader: AdminResponse = {
  type: 'unavailable',
  message: 'the meta group has no leader at the moment; try again',
};

export function toAdminResponse(result: MetaResult | NoResult): AdminResponse {
  if (result === 'unavailable') return noLeader;
  if (result === 'timeout')
    return { type: 'timeout', message: 'the meta group did not confirm the change in time; it may still take effect' };
  return result.ok ? { type: 'accepted' } : { type: 'refused', message: result.message };
}
