// SPDX-License-Identifier: Apache-2.0
// Delivers the events of one webhook. A step reads messages into the `DeliveryQueue`, starts their requests, and stores
// the queue's progress by compare-and-set. It does not wait for responses: each one starts the next request, or another
// step once the queue runs out. All durable state is in the progress record, so a new leader continues from it and
// repeats only what was sent since the last write. A former leader stops at its next write.
import { utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { Webhook } from '../../../core/access/stored-webhook.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import { readWithin } from '../../../ports/deadline.ts';
import type { MetricsSink } from '../../../telemetry/sink.ts';
import { unlessChanged } from '../../records/records.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { newId } from '../../shared/secrets.ts';
import type { NewestEvents } from '../audit-log/newest-events.ts';
import { DeliveryQueue, maxRetryMs } from './delivery-queue.ts';
import { lagMsOf, readLane, readPage } from './webhook-backlog.ts';
import type { Page } from './webhook-backlog.ts';
import { notice, sendMessage, testNotice } from './webhook-messages.ts';
import type { Message, WebhookTools } from './webhook-messages.ts';
import { WebhookRecords, isRejection, isSuccess, webhookLevel } from './webhook-records.ts';
import { warningsOf } from './webhook-warnings.ts';
import type { Warning } from './webhook-warnings.ts';

export interface DeliveryTools extends WebhookTools {
  readonly newest: NewestEvents;
  readonly metrics: MetricsSink;
  /** Called with unexpected errors. */
  readonly onError: (error: unknown) => void;
}

/** A queue, and the version of the progress record that it continues. */
interface Loaded {
  readonly queue: DeliveryQueue;
  revision: Revision;
  storedJson: string;
  /** Nothing is sent after a failed write, because a new leader would repeat all of it. */
  hasFailedWrite: boolean;
}

export const timeoutMs = 5000;
/** A full page is read again after this time, so that a slow receiver gets no URL that was purged meanwhile. */
const rereadMs = 1000;
/** How often the lag is measured while the page waits for a retry, or the webhook is paused. */
const measureMs = 10_000;
const skipAfterMs = 24 * 3_600_000;

export class WebhookDelivery {
  readonly #tools: DeliveryTools;
  readonly #records: WebhookRecords;
  #webhook: Webhook;
  #loaded: Loaded | undefined;
  #lagMs = 0;
  #readAtMs = -Infinity;
  #acceptedAtMs = -Infinity;
  #isRunning = false;
  #wantsStep = false;
  #isCheckingIfGone = false;
  #isStopped = false;

  constructor(tools: DeliveryTools, webhook: Webhook) {
    this.#tools = tools;
    this.#records = new WebhookRecords(tools);
    this.#webhook = webhook;
  }

  get warnings(): readonly Warning[] {
    const state = { pauseReason: this.#records.pauseReason(this.#webhook), lagMs: this.#lagMs };
    return warningsOf(this.#webhook, { ...state, progress: this.#loaded?.queue.progress }, this.#tools.clock.nowMs());
  }

  /** Adopts the current settings, and looks for new events. */
  poll(webhook: Webhook): void {
    if (webhook.version !== this.#webhook.version) this.#loaded?.queue.dropMessages();
    else this.#loaded?.queue.dropHeldMessages();
    this.#webhook = webhook;
    if (webhook.paused === 'manual') this.#removeLag();
    void this.#run();
  }

  stop(): void {
    this.#isStopped = true;
    this.#loaded = undefined;
    this.#removeLag();
  }

  async #run(): Promise<void> {
    this.#wantsStep = true;
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      while (this.#wantsStep && !this.#isStopped) {
        this.#wantsStep = false;
        await this.#step();
      }
    } catch (error) {
      this.#report(error);
    } finally {
      this.#isRunning = false;
    }
  }

  /** The next poll retries after a ServiceError. */
  #report(error: unknown): void {
    if (!(error instanceof ServiceError)) this.#tools.onError(error);
  }

  async #step(): Promise<void> {
    const loaded = this.#loaded ?? (await this.#load());
    if (loaded === undefined) return;
    loaded.queue.holdSlowLanes();
    loaded.queue.advance();
    // The lag of a webhook that was paused on purpose must raise no alert.
    if (this.#webhook.paused !== 'manual') await this.#read(loaded.queue, this.#webhook);
    if (this.#isStopped) return;
    if (loaded.queue.advance()) this.#wantsStep = true;
    this.#startRequests(loaded);
    await this.#store(loaded);
  }

  async #load(): Promise<Loaded | undefined> {
    const { clock, shards } = this.#tools;
    const record = await this.#records.progress.get(this.#webhook.id, readWithin(clock, timeoutMs));
    if (record === undefined || this.#isStopped) return undefined;
    const queue = new DeliveryQueue(record.value, () => levelOf(currentMap(shards)) >= webhookLevel);
    const storedJson = JSON.stringify(queue.progress);
    this.#loaded = { queue, revision: record.revision, storedJson, hasFailedWrite: false };
    return this.#loaded;
  }

  async #read(queue: DeliveryQueue, webhook: Webhook): Promise<void> {
    const tools = this.#tools;
    const { clock } = tools;
    const options = readWithin(clock, timeoutMs);
    const isPaused = this.#records.pauseReason(webhook) !== undefined;
    const isPageDue = (): boolean => !isPaused && queue.isPageDue(webhook, clock.nowMs());
    const ageMs = clock.monotonicMs() - this.#readAtMs;
    // While events expire, each read returns a different page. Finish this one, so that the cursor advances and the
    // next gap gets its own `events.missed`.
    const isKept = queue.page?.missed === true || (queue.page?.more === true && ageMs < rereadMs);
    const readsPage = (isPageDue() && !isKept) || ageMs >= measureMs;
    const due = isPaused ? [] : queue.lanesToRead(webhook, clock.nowMs());
    const [page, lanes] = await Promise.all([
      readsPage ? readPage(tools, webhook, queue.progress.cursor, options) : undefined,
      Promise.all(due.map(async (held) => ({ held, found: await readLane(tools, webhook, held, options) }))),
    ]);
    if (page !== undefined) this.#measure(queue, page);
    // Reading the settings after the events ensures that an event which follows a pause or deletion is never sent.
    const hasMessages = lanes.length > 0 || (isPageDue() && page !== undefined && page.messages.length > 0);
    const current = hasMessages ? await this.#records.list(readWithin(clock, timeoutMs)) : [webhook];
    if (!current.some((one) => isSameVersion(one, webhook)) || !isSameVersion(this.#webhook, webhook)) return;
    for (const { held, found } of lanes) queue.setLane(held, found);
    if (page !== undefined && isPageDue() && !isKept) queue.setPage(page);
    if (lanes.some(({ found }) => found.messages.length === 0)) this.#wantsStep = true;
  }

  #measure(queue: DeliveryQueue, page: Page): void {
    const { clock, metrics } = this.#tools;
    if (this.#isStopped || this.#webhook.paused === 'manual') return;
    this.#readAtMs = clock.monotonicMs();
    this.#lagMs = lagMsOf(queue.progress, page, clock.nowMs());
    metrics.set('shortlink_node_webhook_lag_seconds', this.#lagMs / 1000, { webhook: this.#webhook.id });
  }

  #removeLag(): void {
    this.#lagMs = 0;
    this.#readAtMs = -Infinity;
    this.#tools.metrics.remove('shortlink_node_webhook_lag_seconds', { webhook: this.#webhook.id });
  }

  async #store(loaded: Loaded): Promise<void> {
    const { progress } = loaded.queue;
    const json = JSON.stringify(progress);
    if (json === loaded.storedJson && !loaded.hasFailedWrite) return;
    const options = { ...readWithin(this.#tools.clock, timeoutMs), ifRevision: loaded.revision };
    const revision = await unlessChanged(this.#records.progress.put(this.#webhook.id, progress, options)).catch(
      (error: unknown) => {
        loaded.hasFailedWrite = true;
        throw error;
      },
    );
    if (revision === undefined) {
      // Another node has written the record. The next poll shows whether this one still leads.
      this.#loaded = undefined;
      this.#wantsStep = false;
      return;
    }
    loaded.revision = revision;
    loaded.storedJson = json;
    loaded.hasFailedWrite = false;
    this.#startRequests(loaded);
  }

  #startRequests(loaded: Loaded): void {
    const webhook = this.#webhook;
    if (loaded !== this.#loaded || loaded.hasFailedWrite || this.#records.pauseReason(webhook) !== undefined) return;
    for (const message of loaded.queue.take())
      this.#send(loaded, webhook, message).catch((error: unknown) => this.#report(error));
  }

  async #send(loaded: Loaded, webhook: Webhook, message: Message): Promise<void> {
    const { queue } = loaded;
    const backoff = queue.backoffOfLane(webhook, message.lane);
    const outcome = await sendMessage(this.#tools, webhook, message);
    const { attempt } = outcome;
    if (loaded !== this.#loaded) return;
    const isHopeless = isRejection(attempt) && (backoff?.rejectedMs ?? 0) >= skipAfterMs;
    if (isSuccess(attempt)) {
      this.#acceptedAtMs = this.#tools.clock.monotonicMs();
      queue.accept(message, attempt);
    } else if (isHopeless && (await this.#announceSkip(webhook, message))) queue.skip(message, attempt);
    else queue.fail(webhook, message, outcome);
    this.#startRequests(loaded);
    if (queue.needsRead(message.lane)) void this.#run();
    if (attempt.status === 410 && backoff === undefined) await this.#pauseIfGone(webhook);
  }

  /** Returns whether the receiver works. One that rejects everything, as it does with a wrong secret, must lose nothing. */
  async #announceSkip(webhook: Webhook, { id: eventId }: Message): Promise<boolean> {
    const tools = this.#tools;
    const id = newId(tools, utf8(webhook.id + eventId));
    const missed = notice(tools, id, 'events.missed', { webhookId: webhook.id, eventId });
    const { attempt } = await sendMessage(tools, webhook, missed);
    return isSuccess(attempt) || (isRejection(attempt) && tools.clock.monotonicMs() - this.#acceptedAtMs < maxRetryMs);
  }

  /** A receiver can also return 410 for one deleted record, so only the same response to a test means that it is gone. */
  async #pauseIfGone(webhook: Webhook): Promise<void> {
    if (this.#isCheckingIfGone) return;
    this.#isCheckingIfGone = true;
    try {
      const { attempt } = await sendMessage(this.#tools, webhook, testNotice(this.#tools, webhook));
      if (attempt.status !== 410) return;
      // An administrator may have changed the webhook meanwhile.
      await this.#records.modify(readWithin(this.#tools.clock, timeoutMs), (webhooks) =>
        webhooks.map((one) => (isSameVersion(one, webhook) ? { ...one, paused: 'gone' } : one)),
      );
    } finally {
      this.#isCheckingIfGone = false;
    }
  }
}

function isSameVersion(a: Webhook, b: Webhook): boolean {
  return a.id === b.id && a.version === b.version;
}
