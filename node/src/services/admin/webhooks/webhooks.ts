// SPDX-License-Identifier: Apache-2.0
// Creates, lists, changes, tests, rotates and deletes webhooks. `WebhookDeliverer` sends their events.
import { eventTypes, isLinkEvent } from '@shortlink/common/admin/audit-events.ts';
import type { EventType } from '@shortlink/common/admin/audit-events.ts';
import { defaultWebhookTypes, webhookLimits } from '@shortlink/common/admin/webhooks.ts';
import type { PauseReason } from '@shortlink/common/admin/webhooks.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import type { Attempt, Webhook } from '../../../core/access/stored-webhook.ts';
import { remainingMs, shortened } from '../../../ports/deadline.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { checkCreatorId } from '../../links/fields/link-fields.ts';
import type { MutationOptions, WriteOptions } from '../../shared/dependencies.ts';
import { clientKey } from '../../shared/idempotency-keys.ts';
import { newId } from '../../shared/secrets.ts';
import { checkAuthorization, checkReceiver } from './receiver-checks.ts';
import { lagMsOf, readPage } from './webhook-backlog.ts';
import { attemptTimeoutMs, secretOf, sendMessage, testNotice } from './webhook-messages.ts';
import type { WebhookTools } from './webhook-messages.ts';
import { backoffOf, isSuccess, overlapOf, retryAtMsOf, WebhookRecords } from './webhook-records.ts';
import type { Skipped } from './webhook-records.ts';
import { warningsOf } from './webhook-warnings.ts';

interface NewWebhook {
  readonly url: string;
  readonly types?: readonly EventType[] | undefined;
  readonly creatorId?: string | undefined;
  readonly authorization?: string | undefined;
}

interface WebhookChanges {
  readonly url?: string | undefined;
  readonly types?: readonly EventType[] | undefined;
  /** Null selects the events of all owners. */
  readonly creatorId?: string | null | undefined;
  /** Null removes the header. */
  readonly authorization?: string | null | undefined;
  readonly paused?: boolean | undefined;
  /** Makes the caller its only author. */
  readonly takeOver?: true | undefined;
}

export interface WebhookStatus extends Pick<
  Webhook,
  'id' | 'url' | 'types' | 'creatorId' | 'createdAtMs' | 'createdBy'
> {
  /** The names of those who created it, chose its current URL or header, or received its current secret. */
  readonly authors: readonly string[];
  readonly hasAuthorization: boolean;
  readonly pauseReason?: PauseReason | undefined;
  /** What needs attention, and its remedy. */
  readonly warning?: string | undefined;
  /** The number of links whose events wait for a retry while those of others are sent. */
  readonly failingLinks: number;
  readonly skipped?: Skipped | undefined;
  /** Set while deliveries fail. */
  readonly retryAtMs?: number | undefined;
  /** Undefined if a shard is unavailable. */
  readonly lagMs: number | undefined;
  /** Set while requests are also signed with the previous secret. */
  readonly overlapUntilMs?: number | undefined;
  /** The latest delivery or test. */
  readonly lastAttempt?: Attempt | undefined;
}

const keyBytes = 32;
/** How long a retried create or rotation returns the secret again. */
const retryWindowMs = 10 * minuteMs;
/** The rest of a test request's time is for reading and writing the webhook. */
const testTimeShare = 0.8;
/** The share of a request's time for each step that it can do without. */
const optionalTimeShare = 0.25;

/** All methods throw ServiceError. */
export class Webhooks {
  readonly isEnabled: boolean;
  /** Called after this node has changed a webhook. */
  onChange: (() => void) | undefined;
  readonly #tools: WebhookTools;
  readonly #records: WebhookRecords;

  constructor(tools: WebhookTools) {
    this.isEnabled = tools.events.keepMs > 0;
    this.#tools = tools;
    this.#records = new WebhookRecords(tools);
  }

  async create(request: NewWebhook, options: MutationOptions): Promise<WebhookStatus & { readonly secret: string }> {
    const { actor, idempotencyKey } = options;
    const createdBy = actor?.name ?? '';
    const seed = idempotencyKey === undefined ? undefined : clientKey(idempotencyKey, createdBy);
    const created: Webhook = {
      id: newId(this.#tools, seed),
      url: await checkReceiver(this.#tools, request.url, this.#optional(options)),
      authorization: request.authorization,
      types: distinct(request.types ?? defaultWebhookTypes),
      creatorId: request.creatorId,
      key: toHex(this.#tools.random.bytes(keyBytes)),
      createdAtMs: Math.floor(this.#tools.clock.nowMs()),
      createdBy,
      rebuilds: this.#records.rebuilds(),
      version: 0,
    };
    if (!this.isEnabled)
      throw new ServiceError('preconditionFailed', 'webhooks require events; set events.keepDays on all nodes');
    this.#checkSelection(created);
    checkAuthorization(this.#tools, created);
    // Reject a create early, so that it leaves no progress record behind.
    withWebhook(await this.#records.list(options), created);
    await this.#startProgress(created.id, { deadlineMs: options.deadlineMs, actor });
    const webhook = find(await this.#modify(options, (webhooks) => withWebhook(webhooks, created)), created.id);
    return { ...(await this.#status(webhook, options)), secret: secretOf(webhook) };
  }

  async list(options: CallOptions): Promise<readonly WebhookStatus[]> {
    return Promise.all((await this.#records.list(options)).map(async (webhook) => this.#status(webhook, options)));
  }

  /** Returns undefined while the shard is unavailable, which must not fail a withdrawal of access. */
  async listAuthorsIfAvailable(
    options: CallOptions,
  ): Promise<readonly Pick<WebhookStatus, 'id' | 'authors'>[] | undefined> {
    const webhooks = await unlessUnavailable(this.#records.list(this.#optional(options)));
    return webhooks?.map((webhook) => ({ id: webhook.id, authors: authorsOf(webhook) }));
  }

  async get(id: string, options: CallOptions): Promise<WebhookStatus> {
    return this.#status(find(await this.#records.list(options), id), options);
  }

  async update(
    id: string,
    { url, types, creatorId, authorization, paused, takeOver }: WebhookChanges,
    options: WriteOptions,
  ): Promise<WebhookStatus> {
    if ([url, types, creatorId, authorization, paused, takeOver].every((value) => value === undefined))
      throw new ServiceError(
        'invalid',
        'nothing to change; specify url, types, creatorId, authorization, paused or takeOver',
      );
    const changes: Partial<Webhook> = {
      ...(url !== undefined && { url: await checkReceiver(this.#tools, url, this.#optional(options)) }),
      ...(authorization !== undefined && { authorization: authorization ?? undefined }),
      ...(types !== undefined && { types: distinct(types) }),
      ...(creatorId !== undefined && { creatorId: creatorId ?? undefined }),
      ...(paused !== undefined && { paused: paused ? 'manual' : undefined, rebuilds: this.#records.rebuilds() }),
    };
    const webhook = await this.#replace(id, options, (old) => {
      this.#checkSelection({ ...old, ...changes });
      checkAuthorization(this.#tools, { ...old, ...changes });
      const isRepointed = changes.url !== undefined && changes.url !== old.url;
      // Otherwise, any administrator could read the header by choosing their own receiver.
      if (isRepointed && old.authorization !== undefined && authorization === undefined) {
        const message =
          'the Authorization header is only sent to the URL for which it was set; set it again, or remove it';
        throw new ServiceError('invalid', message, { field: 'authorization' });
      }
      // At a shared service, the header selects the account that receives the events.
      const urlChangedBy = isRepointed || typeof authorization === 'string' ? options.actor?.name : old.urlChangedBy;
      const authors = takeOver && {
        createdBy: options.actor?.name ?? '',
        urlChangedBy: undefined,
        rotatedBy: undefined,
      };
      return { ...old, ...changes, urlChangedBy, ...authors, version: old.version + 1 };
    });
    return this.#status(webhook, options);
  }

  /** Replaces the secret. For `overlapMs`, requests carry a signature from both the new and the previous secret. */
  async rotate(
    id: string,
    overlapMs: number,
    options: MutationOptions,
  ): Promise<WebhookStatus & { readonly secret: string }> {
    const { idempotencyKey, actor } = options;
    const seed = idempotencyKey === undefined ? undefined : clientKey(idempotencyKey, actor?.name ?? '');
    const timeMs = Math.floor(this.#tools.clock.nowMs());
    const rotation = { id: newId(this.#tools, seed), timeMs, untilMs: timeMs + overlapMs };
    const key = toHex(this.#tools.random.bytes(keyBytes));
    const webhook = await this.#replace(id, options, (old) => {
      if (old.rotation?.id === rotation.id) {
        if (timeMs - old.rotation.timeMs < retryWindowMs) return old;
        throw new ServiceError('idempotencyMismatch', `this idempotency key already rotated the secret of ${id}`);
      }
      // A second overlap would drop the secret that the receiver may still use.
      if (overlapMs > 0 && overlapOf(old, timeMs) !== undefined)
        throw new ServiceError('conflict', 'the previous secret is still in use; wait, or rotate with an overlap of 0');
      const rotatedBy = actor?.name;
      return { ...old, key, rotatedBy, rotation: { ...rotation, previousKey: old.key }, version: old.version + 1 };
    });
    return { ...(await this.#status(webhook, options)), secret: secretOf(webhook) };
  }

  /** Returns the webhook as it was. */
  async delete(id: string, { deadlineMs, actor }: WriteOptions): Promise<Webhook> {
    const deleted = find(await this.#records.list({ deadlineMs }), id);
    await this.#modify({ deadlineMs, actor }, (webhooks) =>
      webhooks.toSpliced(webhooks.indexOf(find(webhooks, id)), 1),
    );
    // The webhook is gone, even if its small progress record remains.
    await unlessUnavailable(this.#records.progress.delete(id, this.#optional({ deadlineMs, actor })));
    return deleted;
  }

  /** A successful test also ends the backoff, because the receiver evidently works again. */
  async test(id: string, options: WriteOptions): Promise<Attempt> {
    const tools = this.#tools;
    const webhook = find(await this.#records.list(options), id);
    const timeoutMs = Math.min(attemptTimeoutMs, Math.floor(remainingMs(tools.clock, options) * testTimeShare));
    const { attempt: lastTest } = await sendMessage(tools, webhook, testNotice(tools, webhook), timeoutMs);
    await this.#replace(id, options, (old) => ({
      ...old,
      lastTest,
      version: old.version + (isSuccess(lastTest) ? 1 : 0),
    }));
    return lastTest;
  }

  #checkSelection({ types, creatorId }: Webhook): void {
    if (creatorId === undefined) return;
    checkCreatorId(creatorId);
    const other = types.find((type) => !isLinkEvent(type));
    if (other === undefined) return;
    const message = `a webhook with an owner receives only the events of links; remove ${other} or the owner`;
    throw new ServiceError('invalid', message, { field: 'types' });
  }

  async #startProgress(id: string, options: WriteOptions): Promise<void> {
    const cursor = await this.#tools.events.latestCursor(options);
    try {
      await this.#records.progress.put(id, { cursor, delivered: [] }, { ...options, ifRevision: 0 });
    } catch (error) {
      // A retried create keeps the position of its first attempt.
      if (!(error instanceof ServiceError) || error.kind !== 'preconditionFailed') throw error;
    }
  }

  /** Leaves out what an unavailable shard holds, so that webhooks can be managed during an outage. */
  async #status(webhook: Webhook, options: CallOptions): Promise<WebhookStatus> {
    const { deadlineMs } = this.#optional(options);
    const { id, url, types, creatorId, createdAtMs, createdBy, lastTest } = webhook;
    const record = await unlessUnavailable(this.#records.progress.get(id, { deadlineMs, consistency: 'linearizable' }));
    const progress = record?.value;
    const page = progress && (await unlessUnavailable(readPage(this.#tools, webhook, progress.cursor, { deadlineMs })));
    const nowMs = this.#tools.clock.nowMs();
    const lagMs = progress && page && lagMsOf(progress, page, nowMs);
    const overlapUntilMs = overlapOf(webhook, nowMs)?.untilMs;
    const pauseReason = this.#records.pauseReason(webhook);
    const retryAtMs = progress && pauseReason === undefined ? retryAtMsOf(webhook, progress) : undefined;
    const warnings = warningsOf(webhook, { pauseReason, lagMs, progress }, nowMs);
    const lastAttempt =
      (lastTest?.timeMs ?? 0) > (progress?.lastAttempt?.timeMs ?? 0) ? lastTest : progress?.lastAttempt;
    return {
      id,
      url,
      types,
      creatorId,
      createdAtMs,
      createdBy,
      authors: authorsOf(webhook),
      hasAuthorization: webhook.authorization !== undefined,
      pauseReason,
      warning: warnings.map(({ text }) => text).join('. In addition, ') || undefined,
      failingLinks: progress?.held?.filter((lane) => backoffOf(webhook, lane) !== undefined).length ?? 0,
      skipped: progress?.skipped,
      retryAtMs,
      lastAttempt,
      overlapUntilMs,
      lagMs,
    };
  }

  async #replace(id: string, options: WriteOptions, change: (webhook: Webhook) => Webhook): Promise<Webhook> {
    const changed = await this.#modify(options, (webhooks) => {
      const old = find(webhooks, id);
      return webhooks.with(webhooks.indexOf(old), change(old));
    });
    return find(changed, id);
  }

  async #modify(...parameters: Parameters<WebhookRecords['modify']>): Promise<readonly Webhook[]> {
    const webhooks = await this.#records.modify(...parameters);
    this.onChange?.();
    return webhooks;
  }

  #optional(options: WriteOptions): WriteOptions {
    return shortened(this.#tools.clock, options, { share: optionalTimeShare });
  }
}

async function unlessUnavailable<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof ServiceError && errorKinds[error.kind].retryable) return undefined;
    throw error;
  }
}

function withWebhook(webhooks: readonly Webhook[], created: Webhook): readonly Webhook[] {
  const earlier = webhooks.find(({ id }) => id === created.id);
  if (earlier === undefined) {
    if (webhooks.length < webhookLimits.maxWebhooks) return [...webhooks, created];
    throw new ServiceError('conflict', `a cluster can have ${webhookLimits.maxWebhooks} webhooks; delete one first`);
  }
  const isSame =
    earlier.url === created.url &&
    earlier.authorization === created.authorization &&
    earlier.creatorId === created.creatorId &&
    earlier.types.join() === created.types.join();
  if (isSame && created.createdAtMs - earlier.createdAtMs < retryWindowMs) return webhooks;
  throw new ServiceError('idempotencyMismatch', `this idempotency key already created webhook ${earlier.id}`);
}

function authorsOf({ createdBy, urlChangedBy, rotatedBy }: Webhook): readonly string[] {
  return [createdBy, urlChangedBy, rotatedBy].filter((name) => name !== undefined);
}

function find(webhooks: readonly Webhook[], id: string): Webhook {
  const webhook = webhooks.find((one) => one.id === id);
  if (webhook === undefined) throw new ServiceError('notFound', `webhook ${id} does not exist`);
  return webhook;
}

function distinct(types: readonly EventType[]): readonly EventType[] {
  return eventTypes.filter((type) => types.includes(type));
}
