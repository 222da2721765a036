// SPDX-License-Identifier: Apache-2.0
// The stored form of a webhook.
import { eventTypes } from '@shortlink/common/admin/audit-events.ts';
import type { EventType } from '@shortlink/common/admin/audit-events.ts';
import { pauseReasons } from '@shortlink/common/admin/webhooks.ts';
import type { PauseReason } from '@shortlink/common/admin/webhooks.ts';
import { hasFields, isCount, isListOf, isOneOf, isOptional, isText } from '@shortlink/common/shape.ts';

/** The result of one request to a receiver. */
export interface Attempt {
  readonly timeMs: number;
  readonly type: string;
  readonly status?: number | undefined;
  readonly message: string;
}

/** The latest replacement of a webhook's key. */
export interface Rotation {
  /** Derived from the idempotency key of the request, so that a retry does not rotate again. */
  readonly id: string;
  readonly timeMs: number;
  readonly previousKey: string;
  /** Until this time, requests are also signed with the previous key. */
  readonly untilMs: number;
}

export interface Webhook {
  readonly id: string;
  readonly url: string;
  readonly types: readonly EventType[];
  /** If set, only the events of this owner's links are sent. */
  readonly creatorId?: string | undefined;
  /** The signing key, in hexadecimal. */
  readonly key: string;
  /** The value of the Authorization header. It is as secret as the key. */
  readonly authorization?: string | undefined;
  readonly createdAtMs: number;
  readonly createdBy: string;
  /** Who last set the URL or the Authorization header. */
  readonly urlChangedBy?: string | undefined;
  readonly rotatedBy?: string | undefined;
  readonly paused?: PauseReason | undefined;
  /** The cluster's rebuild count when the webhook was created or resumed. Any other count pauses it. */
  readonly rebuilds: number;
  /** Increases with each change. The backoff of an earlier version does not apply. */
  readonly version: number;
  readonly lastTest?: Attempt | undefined;
  readonly rotation?: Rotation | undefined;
}

export const isAttempt = hasFields<Attempt>({
  timeMs: isCount,
  type: isText,
  status: isOptional(isCount),
  message: isText,
});

export const isWebhook = hasFields<Webhook>({
  id: isText,
  url: isText,
  types: isListOf(isOneOf(...eventTypes)),
  creatorId: isOptional(isText),
  key: isText,
  authorization: isOptional(isText),
  createdAtMs: isCount,
  createdBy: isText,
  urlChangedBy: isOptional(isText),
  rotatedBy: isOptional(isText),
  paused: isOptional(isOneOf(...(Object.keys(pauseReasons) as PauseReason[]))),
  rebuilds: isCount,
  version: isCount,
  lastTest: isOptional(isAttempt),
  rotation: isOptional(hasFields<Rotation>({ id: isText, timeMs: isCount, previousKey: isText, untilMs: isCount })),
});
