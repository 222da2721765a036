// SPDX-License-Identifier: Apache-2.0
// Delivers events to webhooks, on the leader of the meta group. A timer reads the webhooks and starts an independent
// task for each, so a slow receiver delays no other. A task reads the page of events after its stored cursor, sends
// them in order, and stores its progress by compare-and-set. All state is in that record, so a new leader continues
// from it and repeats only what was sent since the last write. A former leader stops at its next write.
import type { PauseReason } from '@shortlink/common/admin/webhooks.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { Attempt, Webhook } from '../../../core/access/stored-webhook.ts';
import { isFuture } from '../../../core/cluster/retention-hold.ts';
import type { CancelTimer, Timers } from '../../../ports/clock.ts';
import { readWithin } from '../../../ports/deadline.ts';
import type { MetricsSink } from '../../../telemetry/sink.ts';
import { ledGroups, localReplicas } from '../../shared/leader-jobs.ts';
import { NewestEvents } from '../audit-log/newest-events.ts';
import { attemptTimeoutMs, concurrentMessages, readBacklog, sendMessage } from './webhook-messages.ts';
import type { Backlog, WebhookTools } from './webhook-messages.ts';
import { WebhookRecords, backoffOf, isSuccess } from './webhook-records.ts';
import type { Backoff, Progress } from './webhook-records.ts';

export interface DelivererTools extends WebhookTools {
  readonly timers: Timers;
  readonly metrics: MetricsSink;
  /** Called with unexpected errors. */
  readonly onError: (error: unknown) => void;
}

interface Update {
  readonly progress: Progress;
  readonly ifRevision: number;
}

const pollMs = 500;
/** The poll interval of a node that is not the leader, or has no webhooks. */
const idlePollMs = 3000;
/** How often progress is stored within a page, which limits the duplicates after a failover. */
const checkpointMs = 1000;
/** How often the lag is measured while a webhook waits for a retry or is paused. */
const measureMs = 10_000;
const firstRetryMs = 1000;
const maxRetryMs = 5 * 60_000;
const maxRetryAfterMs = 3_600_000;
const pauseAfterMs = 24 * 3_600_000;
const timeoutMs = 5000;

export class WebhookDeliverer {
  readonly #tools: DelivererTools & { readonly newest: NewestEvents };
  readonly #records: WebhookRecords;
  /** The webhooks that this node delivers, as of the last poll. */
  #webhooks: readonly Webhook[] = [];
  readonly #running = new Set<string>();
  readonly #measuredAtMs = new Map<string, number>();
  /** Progress whose write has failed. Delivery waits for it, because it would otherwise repeat without a backoff. */
  readonly #unsaved = new Map<string, Update>();
  /** Undefined during a poll. */
  #cancel: CancelTimer | undefined;
  #isStopped = false;

  constructor(tools: DelivererTools) {
    this.#tools = { ...tools, newest: new NewestEvents(tools) };
    this.#records = new WebhookRecords(tools);
    if (tools.events.keepMs > 0) void this.#poll();
  }

  /** Reads the webhooks now instead of at the next poll. */
  wake(): void {
    if (this.#cancel === undefined) return;
    this.#cancel();
    void this.#poll();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
    this.#cancel = undefined;
    this.#adopt([]);
    this.#tools.sender.close();
  }

  async #poll(): Promise<void> {
    this.#cancel = undefined;
    let webhooks: readonly Webhook[] = [];
    try {
      const { shards, clock } = this.#tools;
      const replicas = await localReplicas(shards, readWithin(clock, timeoutMs));
      if (ledGroups(replicas).includes(metaShardId)) webhooks = await this.#records.list(readWithin(clock, timeoutMs));
      if (webhooks.some(({ paused }) => paused !== 'manual'))
        await this.#tools.newest.refresh(replicas, readWithin(clock, pollMs));
    } catch (error) {
      this.#report(error);
    }
    if (this.#isStopped) return;
    this.#adopt(webhooks);
    for (const { id } of webhooks) if (!this.#running.has(id)) void this.#run(id);
    this.#cancel = this.#tools.timers.after(webhooks.length > 0 ? pollMs : idlePollMs, () => void this.#poll());
  }

  #adopt(webhooks: readonly Webhook[]): void {
    const previous = this.#webhooks;
    this.#webhooks = webhooks;
    for (const { id } of previous) if (this.#measured(id) === undefined) this.#forget(id);
  }

  /** Returns the webhook unless it is gone or paused on purpose, in which case its lag must raise no alert. */
  #measured(id: string): Webhook | undefined {
    return this.#webhooks.find((webhook) => webhook.id === id && webhook.paused !== 'manual');
  }

  #forget(webhook: string): void {
    this.#unsaved.delete(webhook);
    this.#measuredAtMs.delete(webhook);
    this.#tools.metrics.remove('shortlink_node_webhook_lag_seconds', { webhook });
  }

  async #run(id: string): Promise<void> {
    this.#running.add(id);
    try {
      let webhook = this.#measured(id);
      while (webhook !== undefined && (await this.#step(webhook))) webhook = this.#measured(id);
    } catch (error) {
      this.#report(error);
    } finally {
      this.#running.delete(id);
    }
  }

  /** The next poll retries after a ServiceError, which includes a lost compare-and-set. */
  #report(error: unknown): void {
    if (!(error instanceof ServiceError)) this.#tools.onError(error);
  }

  /**
   * Delivers up to one page, and returns whether more is ready. Every retry reads its event again, so that it does not
   * send a URL that was purged meanwhile.
   */
  async #step(webhook: Webhook): Promise<boolean> {
    const { id } = webhook;
    const record = await this.#records.progress.get(id, readWithin(this.#tools.clock, timeoutMs));
    if (record === undefined) return false;
    const { clock, metrics } = this.#tools;
    const retryAtMs = backoffOf(webhook, record.value)?.retryAtMs ?? 0;
    const isMisdated = isFuture(record.value.lastAttempt?.timeMs ?? 0, clock.nowMs());
    const isWaiting = (retryAtMs > clock.nowMs() && !isMisdated) || this.#records.pauseReason(webhook) !== undefined;
    if (isWaiting && clock.monotonicMs() < (this.#measuredAtMs.get(id) ?? -Infinity) + measureMs) return false;
    const backlog = await readBacklog(this.#tools, webhook, record.value, readWithin(this.#tools.clock, timeoutMs));
    if (!this.#isCurrent(webhook)) return false;
    metrics.set('shortlink_node_webhook_lag_seconds', backlog.lagMs / 1000, { webhook: id });
    this.#measuredAtMs.set(id, clock.monotonicMs());
    const unsaved = this.#unsaved.get(id);
    if (unsaved?.ifRevision === record.revision) {
      await this.#save(webhook, unsaved);
      return true;
    }
    if (isWaiting || (backlog.messages.length === 0 && backlog.cursor === record.value.cursor)) return false;
    // Reading the settings after the events ensures that an event which follows a pause or deletion is never sent.
    if (
      !(await this.#records.list(readWithin(this.#tools.clock, timeoutMs))).some((one) => isSameVersion(one, webhook))
    )
      return false;
    const progress = await this.#deliver(webhook, record.value, backlog);
    // A shutdown aborts the pending request, which is not the receiver's failure.
    if (this.#isStopped) return false;
    await this.#save(webhook, { progress, ifRevision: record.revision });
    return progress.backoff === undefined && (backlog.more || progress.cursor !== backlog.cursor);
  }

  async #save(webhook: Webhook, { progress, ifRevision }: Update): Promise<void> {
    this.#unsaved.set(webhook.id, { progress, ifRevision });
    await this.#records.progress.put(webhook.id, progress, { ...readWithin(this.#tools.clock, timeoutMs), ifRevision });
    this.#unsaved.delete(webhook.id);
    const reason = pauseReasonAfter(webhook, progress);
    if (reason !== undefined) await this.#pause(webhook, reason);
  }

  #isCurrent(webhook: Webhook): boolean {
    return this.#webhooks.some((one) => isSameVersion(one, webhook));
  }

  async #deliver(webhook: Webhook, before: Progress, backlog: Backlog): Promise<Progress> {
    const { clock } = this.#tools;
    const { messages, delivered, cursor, missed } = backlog;
    // While events expire, each read returns a different page. Finish this one, so that the cursor advances and the
    // next gap gets its own `events.missed`.
    const endMs = missed ? Infinity : clock.monotonicMs() + checkpointMs;
    let progress: Progress = { ...before, delivered, backoff: backoffOf(webhook, before) };
    for (let rest = messages; rest.length > 0;) {
      if (rest !== messages && (clock.monotonicMs() >= endMs || !this.#isCurrent(webhook))) return progress;
      // A failing receiver gets only one request per retry.
      const group = progress.backoff === undefined ? concurrentMessages(rest) : rest.slice(0, 1);
      rest = rest.slice(group.length);
      const results = await Promise.all(
        group.map(async (one) => ({ id: one.id, ...(await sendMessage(this.#tools, webhook, one, attemptTimeoutMs)) })),
      );
      const accepted = results.filter(({ attempt }) => isSuccess(attempt)).map(({ id }) => id);
      const failed = results.find(({ attempt }) => !isSuccess(attempt));
      progress = {
        cursor: before.cursor,
        delivered: [...progress.delivered, ...accepted],
        lastAttempt: (failed ?? results.at(-1))?.attempt,
        backoff: failed && nextBackoff(webhook, progress.backoff, failed.attempt, failed.retryAfterMs),
      };
      if (failed !== undefined) return progress;
    }
    return { cursor, delivered: [], lastAttempt: progress.lastAttempt };
  }

  /** Does nothing if an administrator has changed the webhook meanwhile. */
  async #pause(webhook: Webhook, paused: PauseReason): Promise<void> {
    await this.#records.modify(readWithin(this.#tools.clock, timeoutMs), (webhooks) =>
      webhooks.map((one) => (isSameVersion(one, webhook) ? { ...one, paused } : one)),
    );
  }
}

function isSameVersion(a: Webhook, b: Webhook): boolean {
  return a.id === b.id && a.version === b.version;
}

function nextBackoff(
  { version }: Webhook,
  previous: Backoff | undefined,
  { timeMs }: Attempt,
  retryAfterMs = 0,
): Backoff {
  const { sinceMs = timeMs, failures = 0 } = previous ?? {};
  const backoffMs = Math.min(maxRetryMs, firstRetryMs * 2 ** failures);
  const retryAtMs = timeMs + Math.max(backoffMs, Math.min(maxRetryAfterMs, retryAfterMs));
  return { version, sinceMs: Math.min(sinceMs, timeMs), failures: failures + 1, retryAtMs };
}

function pauseReasonAfter(webhook: Webhook, progress: Progress): PauseReason | undefined {
  const [backoff, { lastAttempt }] = [backoffOf(webhook, progress), progress];
  if (backoff === undefined || lastAttempt === undefined) return undefined;
  if (lastAttempt.status === 410) return 'gone';
  return lastAttempt.timeMs - backoff.sinceMs >= pauseAfterMs ? 'failing' : undefined;
}
