// SPDX-License-Identifier: Apache-2.0
// Stores webhooks. One record holds the settings of all of them, which makes their limit exact and lets the deliverer
// poll them with one read. Each webhook also has a progress record, which only the deliverer updates.
import { eventTypes } from '@shortlink/common/admin/audit-events.ts';
import type { EventType } from '@shortlink/common/admin/audit-events.ts';
import { pauseReasons } from '@shortlink/common/admin/webhooks.ts';
import type { PauseReason } from '@shortlink/common/admin/webhooks.ts';
import { hasFields, isCount, isListOf, isOneOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { jsonRecords } from '../../records/json-records.ts';
import { newRecordStore } from '../../records/records.ts';
import type { RecordStore } from '../../records/records.ts';
import type { ServiceDependencies, WriteOptions } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';

/** The result of one request to a receiver. */
export interface Attempt {
  readonly timeMs: number;
  readonly type: string;
  readonly status?: number | undefined;
  readonly message: string;
}

/** The latest replacement of a webhook's key. */
interface Rotation {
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
  readonly createdAtMs: number;
  readonly createdBy: string;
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

export interface Backoff {
  readonly version: number;
  readonly sinceMs: number;
  readonly failures: number;
  readonly retryAtMs: number;
}

export interface Progress {
  readonly cursor: string;
  /** The IDs of the delivered events in the page after `cursor`, which can only advance by whole pages. */
  readonly delivered: readonly string[];
  readonly lastAttempt?: Attempt | undefined;
  readonly backoff?: Backoff | undefined;
}

const isAttempt = hasFields<Attempt>({ timeMs: isCount, type: isText, status: isOptional(isCount), message: isText });

const isWebhook = hasFields<Webhook>({
  id: isText,
  url: isText,
  types: isListOf(isOneOf(...eventTypes)),
  creatorId: isOptional(isText),
  key: isText,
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

const isProgress = hasFields<Progress>({
  cursor: isText,
  delivered: isListOf(isText),
  lastAttempt: isOptional(isAttempt),
  backoff: isOptional(
    hasFields<Backoff>({ version: isCount, sinceMs: isCount, failures: isCount, retryAtMs: isCount }),
  ),
});

const settingsId = 'webhooks';

/** All methods throw ServiceError. */
export class WebhookRecords {
  readonly progress: RecordStore<Progress>;
  readonly #settings: RecordStore<readonly Webhook[]>;
  readonly #dependencies: ServiceDependencies;

  constructor(dependencies: ServiceDependencies) {
    this.#dependencies = dependencies;
    this.#settings = newRecordStore(dependencies, jsonRecords('webhook', isListOf(isWebhook)));
    this.progress = newRecordStore(dependencies, jsonRecords('webhookCursor', isProgress));
  }

  async list({ deadlineMs }: CallOptions): Promise<readonly Webhook[]> {
    return (await this.#settings.get(settingsId, { deadlineMs, consistency: 'linearizable' }))?.value ?? [];
  }

  /** Applies `change` by compare-and-set, and returns its result. */
  async modify(
    options: WriteOptions,
    change: (webhooks: readonly Webhook[]) => readonly Webhook[],
  ): Promise<readonly Webhook[]> {
    return (await this.#settings.update(settingsId, (record) => change(record?.value ?? []), options)).value;
  }

  rebuilds(): number {
    return currentMap(this.#dependencies.shards).policy.rebuilt?.count ?? 0;
  }

  /** A restored cluster may be a copy for testing, so it must not call the original's receivers. */
  pauseReason({ paused, rebuilds }: Webhook): PauseReason | undefined {
    return paused ?? (rebuilds === this.rebuilds() ? undefined : 'restored');
  }
}

export function isSuccess({ status = 0 }: Attempt): boolean {
  return status >= 200 && status < 300;
}

/** Returns the rotation if its previous key is still in use. */
export function overlapOf({ rotation }: Webhook, nowMs: number): Rotation | undefined {
  return rotation !== undefined && nowMs < rotation.untilMs ? rotation : undefined;
}

export function backoffOf({ version }: Webhook, { backoff }: Progress): Backoff | undefined {
  return backoff?.version === version ? backoff : undefined;
}
