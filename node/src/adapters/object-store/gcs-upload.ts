// SPDX-License-Identifier: Apache-2.0
// Uploads a large object to Google Cloud Storage in a resumable upload session, because the multipart uploads of its XML
// API accept no preconditions. A session receives its bytes in order, and ignores those that it already has, so a part
// can be sent again. The request that states the total size creates the object. Unfinished sessions expire after a week
// (https://cloud.google.com/storage/docs/resumable-uploads).
import { createHash } from 'node:crypto';
import type { UploadParts } from '../../ports/object-store-input.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import type { BodyOptions, CompleteOutcome, ObjectUpload, StoreCallOptions } from '../../ports/object-store.ts';
import type { BucketCall, BucketCalls } from './bucket-calls.ts';
import { propertyOf } from './call-failure.ts';
import type { CallFailure } from './call-failure.ts';
import type { GcsClient } from './gcs-client.ts';
import { gcsPermissions, ifExists } from './gcs-errors.ts';
import { verifiedCopy } from './object-body.ts';

interface UploadTarget {
  readonly calls: BucketCalls;
  readonly send: GcsClient;
  readonly name: string;
  readonly partBytes: number;
  readonly parts: UploadParts;
}

/** An open session, or the reason why there is none. */
type Session = { readonly path: string; readonly query: Readonly<Record<string, string>> } | CompleteOutcome;

export class GcsUpload implements ObjectUpload {
  readonly #target: UploadTarget;
  readonly #md5 = createHash('md5');
  #session: Session;
  #sentBytes = 0;
  /** A short part can be sent only in the request that completes the upload. */
  #lastPart = Buffer.alloc(0);

  constructor(target: UploadTarget, session: Session) {
    this.#target = target;
    this.#session = session;
  }

  async writePart(number: number, body: Uint8Array, { crc32, timeoutMs }: BodyOptions): Promise<void> {
    const { calls, name, partBytes, parts } = this.#target;
    const call = this.#call(`part ${number} of`, timeoutMs);
    if (parts.offsetOf(number, body.length) !== this.#sentBytes)
      throw new ObjectStoreError('invalid', `${call.what} is out of order`);
    const sent = verifiedCopy(name, body, crc32);
    if (sent.length < partBytes) this.#lastPart = sent;
    else await this.#append(call, sent);
    if (this.#session === 'gone')
      throw calls.error(call, 'the upload no longer exists: start a new one', { kind: 'invalid' });
    parts.written(number, sent.length);
  }

  async complete({ timeoutMs }: StoreCallOptions): Promise<CompleteOutcome> {
    const { size } = this.#target.parts.whole();
    const call = this.#call('complete', timeoutMs);
    const range = size === this.#sentBytes ? '*' : `${this.#sentBytes}-${size - 1}`;
    const response = await this.#put(call, this.#lastPart, {
      'Content-Range': `bytes ${range}/${size}`,
      'X-Goog-Hash': `md5=${this.#md5.copy().update(this.#lastPart).digest('base64')}`,
    });
    if (typeof response === 'string') return response;
    if (response.status === 308 || propertyOf(response.data, 'size') !== String(size))
      throw this.#target.calls.error(call, `the store did not confirm all ${size} bytes`, { kind: 'unavailable' });
    this.#session = 'created';
    return 'created';
  }

  async abort({ timeoutMs }: StoreCallOptions): Promise<void> {
    const { calls, send } = this.#target;
    const session = this.#session;
    if (typeof session === 'string') return;
    await calls.run(
      this.#call('abort', timeoutMs),
      async (signal) => send({ ...session, method: 'DELETE', headers: { 'Content-Length': '0' }, signal }),
      ifClosed,
    );
    this.#session = 'gone';
  }

  async #append(call: BucketCall, part: Buffer<ArrayBuffer>): Promise<void> {
    const last = this.#sentBytes + part.length - 1;
    const response = await this.#put(call, part, { 'Content-Range': `bytes ${this.#sentBytes}-${last}/*` });
    if (typeof response !== 'string' && response.headers.get('range') !== `bytes=0-${last}`)
      throw this.#target.calls.error(call, 'the store did not confirm the whole part', { kind: 'unavailable' });
    this.#md5.update(part);
    this.#sentBytes += part.length;
    this.#lastPart = Buffer.alloc(0);
  }

  async #put(call: BucketCall, body: Buffer<ArrayBuffer>, headers: Readonly<Record<string, string>>) {
    const { calls, send } = this.#target;
    const session = this.#session;
    if (typeof session === 'string') return session;
    const response = await calls.run(
      call,
      async (signal) => send({ ...session, method: 'PUT', headers, body, signal }),
      ifClosed,
    );
    if (typeof response === 'string') this.#session = response;
    return response;
  }

  #call(verb: string, timeoutMs: number): BucketCall {
    return { what: `${verb} ${this.#target.name}`, timeoutMs, permission: gcsPermissions.create };
  }
}

/** A cancelled session returns 499, and an expired one returns 410 or 404. */
function ifClosed(failure: CallFailure): 'exists' | 'gone' | undefined {
  const { status } = failure;
  return status === 404 || status === 410 || status === 499 ? 'gone' : ifExists(failure);
}
