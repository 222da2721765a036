// SPDX-License-Identifier: Apache-2.0
// Decides how long a deleted or expired link is kept.
import { dayMs } from '@shortlink/common/durations.ts';
import { isRemoval } from '../../../core/links/rows/link-history.ts';
import type { LinkVersion } from '../../../core/links/rows/link-history.ts';

export interface LinkRetention {
  /** How long the history of a link is kept. Undefined means no limit. */
  readonly historyMs?: number | undefined;
  /** How long an expired link is kept, if there is a limit. */
  readonly keepExpiredMs?: number | undefined;
  /** The value of `clock.holdLinksAfterMs`. If undefined, every retention hold includes links. */
  readonly holdLinksAfterMs?: number | undefined;
}

export function retentionOf(links: { readonly historyDays: number; readonly keepExpiredDays: number }) {
  const { historyDays, keepExpiredDays: days } = links;
  const keepExpiredMs = days * dayMs || undefined;
  return { historyMs: historyDays * dayMs, keepExpiredMs };
}

/** Returns when the link with this latest version is discarded, or undefined if it is live or kept indefinitely. */
export function keptUntilMs(retention: LinkRetention, { action, timeMs, link }: LinkVersion): number | undefined {
  if (!isRemoval(action)) return undefined;
  const isKept = action === 'expired';
  if (isKept && link.expiredUrl !== undefined) return undefined;
  const keepMs = isKept ? retention.keepExpiredMs : retention.historyMs;
  return keepMs === undefined ? undefined : timeMs + keepMs;
}
