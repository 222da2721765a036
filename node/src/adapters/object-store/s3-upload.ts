// SPDX-License-Identifier: Apache-2.0
// Implements S3 multipart uploads.
import {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  ListMultipartUploadsCommand,
  UploadPartCommand,
} from '@aws-sdk/client-s3';
import type { CompletedPart, ListMultipartUploadsCommandOutput } from '@aws-sdk/client-s3';
import { defined } from '@shortlink/common/assert.ts';
import { copyBytes } from '@shortlink/common/bytes.ts';
import type { UploadParts } from '../../ports/object-store-input.ts';
import type {
  BodyOptions,
  CompleteOutcome,
  ObjectUpload,
  StaleUploads,
  StoreCallOptions,
} from '../../ports/object-store.ts';
import { isPreconditionFailed } from './s3-calls.ts';
import type { S3Bucket } from './s3-calls.ts';
import { checksumOf } from './s3-checksum.ts';

/** A soft limit on the uploads aborted per call. The current page of the listing is always processed in full. */
const abortMaxUploads = 1000;

/**
 * Errors after which an upload can no longer be completed. ConditionalRequestConflict means that another request for
 * the same name interfered. S3 documents that a multipart upload must then start over, whereas a plain put may be
 * retried.
 */
const endsUpload: ReadonlySet<string> = new Set(['NoSuchUpload', 'ConditionalRequestConflict']);

export interface S3UploadRef {
  readonly name: string;
  readonly uploadId: string;
}

/** A multipart upload. Each part is sent with its CRC-32, and the completion request lists all checksums again. */
export class S3Upload implements ObjectUpload {
  readonly #s3: S3Bucket;
  readonly #place: S3UploadRef;
  readonly #parts: UploadParts;
  readonly #completed = new Map<number, CompletedPart>();

  constructor(s3: S3Bucket, ref: S3UploadRef, parts: UploadParts) {
    this.#s3 = s3;
    this.#place = ref;
    this.#parts = parts;
  }

  async writePart(number: number, body: Uint8Array, { crc32, timeoutMs }: BodyOptions): Promise<void> {
    this.#parts.offsetOf(number, body.length);
    const sent = copyBytes(body);
    const checksum = checksumOf(sent, crc32);
    const command = new UploadPartCommand({
      ...this.#target,
      PartNumber: number,
      Body: sent,
      ContentLength: sent.length,
      ChecksumCRC32: checksum,
    });
    const what = `part ${number} of ${this.#place.name}`;
    const { ETag } = await this.#s3.calls.run({ what, timeoutMs }, async (abortSignal) =>
      this.#s3.client.send(command, { abortSignal }),
    );
    this.#completed.set(number, { PartNumber: number, ETag, ChecksumCRC32: checksum });
    this.#parts.written(number, sent.length);
  }

  async complete({ timeoutMs }: StoreCallOptions): Promise<CompleteOutcome> {
    const { count } = this.#parts.whole();
    const parts = Array.from({ length: count }, (_, i) => defined(this.#completed.get(i + 1), `part ${i + 1}`));
    const command = new CompleteMultipartUploadCommand({
      ...this.#target,
      MultipartUpload: { Parts: parts },
      IfNoneMatch: '*',
    });
    return this.#s3.calls.run<CompleteOutcome, CompleteOutcome>(
      { what: `complete ${this.#place.name}`, timeoutMs },
      async (abortSignal) => {
        await this.#s3.client.send(command, { abortSignal });
        return 'created';
      },
      (failure) => {
        if (isPreconditionFailed(failure)) return 'exists';
        return endsUpload.has(failure.code) ? 'gone' : undefined;
      },
    );
  }

  async abort({ timeoutMs }: StoreCallOptions): Promise<void> {
    await abortUpload(this.#s3, this.#place, timeoutMs);
  }

  get #target() {
    const { name, uploadId } = this.#place;
    return { Bucket: this.#s3.bucket, Key: this.#s3.calls.keyOf(name), UploadId: uploadId };
  }
}

/** Returns the object names of the aborted uploads. */
export async function abortStaleUploads(
  s3: S3Bucket,
  { prefix, startedBeforeMs }: StaleUploads,
  { timeoutMs }: StoreCallOptions,
): Promise<string[]> {
  const aborted: string[] = [];
  let after: Pick<ListMultipartUploadsCommandOutput, 'NextKeyMarker' | 'NextUploadIdMarker'> | undefined = {};
  while (after !== undefined && aborted.length < abortMaxUploads) {
    const command = new ListMultipartUploadsCommand({
      Bucket: s3.bucket,
      Prefix: s3.calls.keyOf(prefix),
      KeyMarker: after.NextKeyMarker,
      UploadIdMarker: after.NextUploadIdMarker,
    });
    const page: ListMultipartUploadsCommandOutput = await s3.calls.run(
      { what: 'list uploads', timeoutMs },
      async (abortSignal) => s3.client.send(command, { abortSignal }),
    );
    for (const { Key, UploadId, Initiated } of page.Uploads ?? []) {
      const name = s3.calls.nameOf(Key);
      if (name === undefined || UploadId === undefined || Initiated === undefined) continue;
      if (Initiated.getTime() >= startedBeforeMs) continue;
      await abortUpload(s3, { name, uploadId: UploadId }, timeoutMs);
      aborted.push(name);
    }
    after = page.IsTruncated === true ? page : undefined;
  }
  return aborted;
}

async function abortUpload(s3: S3Bucket, { name, uploadId }: S3UploadRef, timeoutMs: number): Promise<void> {
  const command = new AbortMultipartUploadCommand({ Bucket: s3.bucket, Key: s3.calls.keyOf(name), UploadId: uploadId });
  await s3.calls.run<unknown, true>(
    { what: `abort ${name}`, timeoutMs },
    async (abortSignal) => s3.client.send(command, { abortSignal }),
    (failure) => (failure.code === 'NoSuchUpload' ? true : undefined),
  );
}
