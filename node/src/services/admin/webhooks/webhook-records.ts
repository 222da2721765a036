// SPDX-License-Identifier: Apache-2.0
// Stores webhooks. One record holds the settings of all of them, which makes their limit exact and lets the deliverer
// poll them with one read. Each webhook also has a progress record, which only the deliverer updates.
import type { PauseReason } from '@shortlink/common/admin/webhooks.ts';
import { hasFields, isCount, isListOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { Attempt, Rotation, Webhook } from '../../../core/access/stored-webhook.ts';
import { isAttempt, isWebhook } from '../../../core/access/stored-webhook.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { jsonRecords } from '../../records/json-records.ts';
import { newRecordStore } from '../../records/records.ts';
import type { RecordStore } from '../../records/records.ts';
import type { ServiceDependencies, WriteOptions } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';

/** The first feature level that stores held lanes, skipped events and Authorization headers. */
export const webhookLevel = 13;

export interface Backoff {
  readonly version: number;
  readonly sinceMs: number;
  readonly failures: number;
  readonly retryAtMs: number;
  /** The sum of the delays that followed rejections. Time in which nothing was sent therefore does not count. */
  readonly rejectedMs?: number | undefined;
}

/** A lane whose undelivered messages are in the positions above `after`, up to and including `until`. */
export interface HeldLane {
  readonly lane: string;
  readonly after: string;
  readonly until: string;
  /** No undelivered message of the lane is older. */
  readonly timeMs: number;
  readonly backoff?: Backoff | undefined;
}

/** The number of skipped events, and the latest one. */
export interface Skipped {
  readonly count: number;
  readonly eventId: string;
  readonly timeMs: number;
}

export interface Progress {
  readonly cursor: string;
  /** The IDs of the delivered or held events in the page after `cursor`, which can only advance by whole pages. */
  readonly delivered: readonly string[];
  readonly lastAttempt?: Attempt | undefined;
  readonly backoff?: Backoff | undefined;
  readonly held?: readonly HeldLane[] | undefined;
  readonly skipped?: Skipped | undefined;
}

const isBackoff = hasFields<Backoff>({
  version: isCount,
  sinceMs: isCount,
  failures: isCount,
  retryAtMs: isCount,
  rejectedMs: isOptional(isCount),
});

const isHeldLane = hasFields<HeldLane>({
  lane: isText,
  after: isText,
  until: isText,
  timeMs: isCount,
  backoff: isOptional(isBackoff),
});

const isProgress = hasFields<Progress>({
  cursor: isText,
  delivered: isListOf(isText),
  lastAttempt: isOptional(isAttempt),
  backoff: isOptional(isBackoff),
  held: isOptional(isListOf(isHeldLane)),
  skipped: isOptional(hasFields<Skipped>({ count: isCount, eventId: isText, timeMs: isCount })),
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

/** Whether the receiver has found fault with the request, as opposed to being unavailable or overloaded. */
export function isRejection({ status = 0 }: Attempt): boolean {
  return status >= 400 && status < 500 && status !== 408 && status !== 429;
}

/** Returns the rotation if its previous key is still in use. */
export function overlapOf({ rotation }: Webhook, nowMs: number): Rotation | undefined {
  return rotation !== undefined && nowMs < rotation.untilMs ? rotation : undefined;
}

export function backoffOf({ version }: Webhook, { backoff }: Pick<Progress, 'backoff'>): Backoff | undefined {
  return backoff?.version === version ? backoff : undefined;
}

/** Returns the time of the next retry, or undefined if no delivery is failing. */
export function retryAtMsOf(webhook: Webhook, progress: Progress): number | undefined {
  const times = [progress, ...(progress.held ?? [])].flatMap((one) => backoffOf(webhook, one)?.retryAtMs ?? []);
  return times.length === 0 ? undefined : Math.min(...times);
}
