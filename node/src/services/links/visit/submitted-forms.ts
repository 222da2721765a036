// SPDX-License-Identifier: Apache-2.0
// Lets a visitor submit a form twice, as a double click does, at the cost of one visit. Each form of a link with
// `maxVisits` has a random ID. Its first submission stores an idempotency key under that ID for a few seconds, and all
// submissions commit their visit with the stored key. The shard therefore counts one visit, whichever nodes are asked.
import { toHex } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Dedup } from '../../../core/statemachine/commands/base/dedup.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { newRecordStore } from '../../records/records.ts';
import type { RecordStore } from '../../records/records.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { noDedup, ownDedup } from '../../shared/idempotency-keys.ts';
import type { LimitedLink } from './visit-limits.ts';

export interface Submission {
  readonly dedup: Dedup;
  readonly isRepeat: boolean;
}

const repeatWindowMs = 10_000;
const formIdBytes = 16;
const formIdPattern = /^[0-9a-f]{32}$/;

/** All asynchronous methods throw ServiceError. */
export class SubmittedForms {
  readonly #dependencies: ServiceDependencies;
  readonly #keys: RecordStore<Uint8Array>;

  constructor(dependencies: ServiceDependencies) {
    this.#dependencies = dependencies;
    this.#keys = newRecordStore(dependencies, { kind: 'submittedForm', encode: (key) => key, decode: (key) => key });
  }

  newId(): string {
    return toHex(this.#dependencies.random.bytes(formIdBytes));
  }

  /** Returns the earlier submission of a form, if there was one within the window. */
  async find(link: LimitedLink, formId: string, options: CallOptions): Promise<Submission | undefined> {
    if (!formIdPattern.test(formId)) return undefined;
    const record = await this.#keys.get(recordId(link, formId), { ...options, consistency: 'linearizable' });
    return record && { dedup: { ...noDedup, key: record.value }, isRepeat: true };
  }

  /** Records the submission of a form, or returns its earlier submission. */
  async submit(link: LimitedLink, formId: string, options: CallOptions): Promise<Submission> {
    const { clock } = this.#dependencies;
    const first = { dedup: ownDedup(this.#dependencies), isRepeat: false };
    if (!formIdPattern.test(formId)) return first;
    const expiresAtMs = Math.ceil(clock.nowMs()) + repeatWindowMs;
    try {
      await this.#keys.put(recordId(link, formId), first.dedup.key, { ...options, ifRevision: 0, expiresAtMs });
      return first;
    } catch (error) {
      if (!(error instanceof ServiceError) || error.kind !== 'preconditionFailed') throw error;
      return (await this.find(link, formId, options)) ?? first;
    }
  }
}

/** The code is the routing key, so the record is in the link's shard. */
function recordId({ code, createRevision }: LimitedLink, formId: string): string {
  return `${code}\0${createRevision}.${formId}`;
}
