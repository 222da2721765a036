// SPDX-License-Identifier: Apache-2.0
import { minuteMs } from '@shortlink/common/durations.ts';
import type { Outcome } from '../resources/resource-kind.ts';

/**
 * The reasons of the Ready condition, each with the delay before the key is checked again. The operator may not watch
 * Secrets, so the delay for `Synced` is also how long a deleted Secret can be missing.
 */
export const recheckMs = {
  Synced: 60_000,
  SecretConflict: 60_000,
  SecretRejected: 60_000,
  NamespaceNotAllowed: 10 * minuteMs,
  RoleNotAllowed: 10 * minuteMs,
  ClusterUnavailable: 5000,
} as const;

export interface KeyOutcome extends Outcome<keyof typeof recheckMs> {
  /** Set if the reason is `Synced`. */
  readonly stored?: { readonly keyID: string; readonly secretName: string };
}
