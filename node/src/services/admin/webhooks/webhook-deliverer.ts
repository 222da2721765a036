// SPDX-License-Identifier: Apache-2.0
// Delivers events to webhooks, on the leader of the meta group. A timer reads the webhooks and keeps an independent
// delivery for each, so a slow receiver delays no other. Read `webhook-delivery.ts` next.
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { Webhook } from '../../../core/access/stored-webhook.ts';
import type { CancelTimer, Timers } from '../../../ports/clock.ts';
import { readWithin } from '../../../ports/deadline.ts';
import { ledGroups, localReplicas } from '../../shared/leader-jobs.ts';
import { NewestEvents } from '../audit-log/newest-events.ts';
import { WebhookDelivery, timeoutMs } from './webhook-delivery.ts';
import type { DeliveryTools } from './webhook-delivery.ts';
import { WebhookRecords } from './webhook-records.ts';
import { healthProblemOf } from './webhook-warnings.ts';

export interface DelivererTools extends Omit<DeliveryTools, 'newest'> {
  readonly timers: Timers;
}

const pollMs = 500;
/** The poll interval of a node that is not the leader, or has no webhooks. */
const idlePollMs = 3000;

export class WebhookDeliverer {
  readonly #tools: DelivererTools & DeliveryTools;
  readonly #records: WebhookRecords;
  readonly #deliveries = new Map<string, WebhookDelivery>();
  /** Undefined during a poll. */
  #cancel: CancelTimer | undefined;
  #isStopped = false;

  constructor(tools: DelivererTools) {
    this.#tools = { ...tools, newest: new NewestEvents(tools) };
    this.#records = new WebhookRecords(tools);
    if (tools.events.keepMs > 0) void this.#poll();
  }

  get problems(): readonly HealthProblem[] {
    return [...this.#deliveries].flatMap(([id, { warnings }]) => warnings.map((one) => healthProblemOf(id, one)));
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
    const webhooks = await this.#ownWebhooks().catch((error: unknown) => {
      if (!(error instanceof ServiceError)) this.#tools.onError(error);
    });
    if (this.#isStopped) return;
    if (webhooks !== undefined) this.#adopt(webhooks);
    this.#cancel = this.#tools.timers.after(this.#deliveries.size > 0 ? pollMs : idlePollMs, () => void this.#poll());
  }

  /** Returns the webhooks that this node must deliver. */
  async #ownWebhooks(): Promise<readonly Webhook[]> {
    const { shards, clock, newest } = this.#tools;
    const replicas = await localReplicas(shards, readWithin(clock, timeoutMs));
    if (!ledGroups(replicas).includes(metaShardId)) return [];
    const webhooks = await this.#records.list(readWithin(clock, timeoutMs));
    if (webhooks.some(({ paused }) => paused !== 'manual')) await newest.refresh(replicas, readWithin(clock, pollMs));
    return webhooks;
  }

  #adopt(webhooks: readonly Webhook[]): void {
    for (const [id, delivery] of this.#deliveries) {
      if (webhooks.some((webhook) => webhook.id === id)) continue;
      delivery.stop();
      this.#deliveries.delete(id);
    }
    for (const webhook of webhooks) {
      const delivery = this.#deliveries.get(webhook.id) ?? new WebhookDelivery(this.#tools, webhook);
      this.#deliveries.set(webhook.id, delivery);
      delivery.poll(webhook);
    }
  }
}
