// SPDX-License-Identifier: Apache-2.0
import { eventTypes, isLinkEvent } from './audit-events.ts';
import type { EventType } from './audit-events.ts';

/** All webhooks share one record, so `maxWebhooks` URLs and headers must fit in `limits.recordValueMaxBytes`. */
export const webhookLimits = {
  maxWebhooks: 20,
  urlMaxBytes: 1024,
  authorizationMaxBytes: 1024,
  maxOverlapSeconds: 30 * 86_400,
  /** Above `heldLinks`, so that other links continue even if the requests of all held ones hang. */
  concurrentRequests: 128,
  heldLinks: 100,
} as const;

/** An import would put thousands of events ahead of all others, so `link.imported` is opt-in. */
export const defaultWebhookTypes: readonly EventType[] = eventTypes.filter(
  (type) => isLinkEvent(type) && type !== 'link.imported',
);

export const pauseReasons = {
  manual: 'an administrator paused it',
  failing: 'deliveries failed for a day under an earlier release',
  gone: 'the receiver returned 410',
  restored: 'the cluster was restored from a backup',
} as const;
export type PauseReason = keyof typeof pauseReasons;
