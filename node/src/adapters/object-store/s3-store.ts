// SPDX-License-Identifier: Apache-2.0
// Creates, reads, lists and deletes objects in an S3 bucket, and never replaces an existing one (`If-None-Match`).
import {
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  HeadObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  PutObjectRetentionCommand,
} from '@aws-sdk/client-s3';
import { defined } from '@shortlink/common/assert.ts';
import { copyBytes } from '@shortlink/common/bytes.ts';
import {
  requireListQuery,
  requireNameStart,
  requireObjectName,
  requireRange,
  UploadParts,
} from '../../ports/object-store-input.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import type {
  BodyOptions,
  ByteRange,
  GetOptions,
  ListQuery,
  ObjectHead,
  ObjectLock,
  ObjectPage,
  ObjectStore,
  ObjectUpload,
  PutOutcome,
  StaleUploads,
  StoreCallOptions,
  UploadOptions,
} from '../../ports/object-store.ts';
import type { BucketCall } from './bucket-calls.ts';
import { atMost, exactly, readBody } from './object-body.ts';
import { isPreconditionFailed, newS3Bucket } from './s3-calls.ts';
import type { S3Bucket } from './s3-calls.ts';
import { checksumOf, reportedChecksum } from './s3-checksum.ts';
import type { S3Settings } from './s3-client.ts';
import type { S3Failure } from './s3-failure.ts';
import { abortStaleUploads, S3Upload } from './s3-upload.ts';

const absent = { isAbsent: true } as const;

/** An object store on Amazon S3 or a compatible server. Each call makes one attempt, without retries. */
export class S3ObjectStore implements ObjectStore {
  /** S3 rejects smaller parts with EntityTooSmall. */
  readonly minPartBytes = 5 * 2 ** 20;
  readonly #s3: S3Bucket;

  constructor(settings: S3Settings) {
    this.#s3 = newS3Bucket(settings);
  }

  async put(name: string, body: Uint8Array, { crc32, timeoutMs }: BodyOptions): Promise<PutOutcome> {
    requireObjectName(name);
    const sent = copyBytes(body);
    const command = new PutObjectCommand({
      ...this.#target(name),
      Body: sent,
      ContentLength: sent.length,
      ContentType: 'application/octet-stream',
      ChecksumCRC32: checksumOf(sent, crc32),
      IfNoneMatch: '*',
    });
    return this.#s3.calls.run<PutOutcome, PutOutcome>(
      { what: `put ${name}`, timeoutMs },
      async (abortSignal) => {
        await this.#s3.client.send(command, { abortSignal });
        return 'created';
      },
      (failure) => (isPreconditionFailed(failure) ? 'exists' : undefined),
    );
  }

  async startUpload(name: string, options: UploadOptions): Promise<ObjectUpload> {
    const parts = new UploadParts(name, options, this.minPartBytes);
    const command = new CreateMultipartUploadCommand({
      ...this.#target(name),
      ContentType: 'application/octet-stream',
      ChecksumAlgorithm: 'CRC32',
    });
    const { UploadId } = await this.#s3.calls.run(
      { what: `start ${name}`, timeoutMs: options.timeoutMs },
      async (abortSignal) => this.#s3.client.send(command, { abortSignal }),
    );
    if (UploadId === undefined)
      throw new ObjectStoreError('unavailable', `start ${name}: the response has no upload ID`);
    return new S3Upload(this.#s3, { name, uploadId: UploadId }, parts);
  }

  async get(name: string, { maxBytes, timeoutMs }: GetOptions): Promise<Uint8Array | undefined> {
    requireObjectName(name);
    return this.#get(name, timeoutMs, undefined, atMost(name, maxBytes));
  }

  async getRange(name: string, range: ByteRange, { timeoutMs }: StoreCallOptions): Promise<Uint8Array | undefined> {
    requireObjectName(name);
    requireRange(name, range);
    const { offset, length } = range;
    return this.#get(name, timeoutMs, `bytes=${offset}-${offset + length - 1}`, exactly(name, range));
  }

  async head(name: string, { timeoutMs }: StoreCallOptions): Promise<ObjectHead | undefined> {
    requireObjectName(name);
    const command = new HeadObjectCommand({ ...this.#target(name), ChecksumMode: 'ENABLED' });
    const call = { what: `head ${name}`, timeoutMs };
    const found = await this.#s3.calls.run(
      call,
      async (abortSignal) => this.#s3.client.send(command, { abortSignal }),
      (failure) => (failure.status === 404 ? absent : undefined),
    );
    if ('isAbsent' in found) {
      // A HEAD response has no body, so a 404 does not say whether the object or the bucket is missing.
      await this.#requireBucket(call);
      return undefined;
    }
    const size = defined(found.ContentLength, 'the size of an object');
    const { ObjectLockMode: mode, ObjectLockRetainUntilDate: until } = found;
    return {
      name,
      size,
      modifiedMs: found.LastModified?.getTime() ?? Date.now(),
      checksum: reportedChecksum(found),
      ...(mode !== undefined && until !== undefined && { lock: { mode, untilMs: until.getTime() } }),
    };
  }

  async list({ prefix, limit, cursor }: ListQuery, { timeoutMs }: StoreCallOptions): Promise<ObjectPage> {
    requireListQuery({ prefix, limit });
    const command = new ListObjectsV2Command({
      Bucket: this.#s3.bucket,
      Prefix: this.#s3.calls.keyOf(prefix),
      MaxKeys: limit,
      ContinuationToken: cursor,
    });
    const page = await this.#s3.calls.run({ what: `list ${prefix}`.trimEnd(), timeoutMs }, async (abortSignal) =>
      this.#s3.client.send(command, { abortSignal }),
    );
    const objects = (page.Contents ?? []).flatMap(({ Key, Size, LastModified }) => {
      const name = this.#s3.calls.nameOf(Key);
      if (name === undefined) return [];
      return [{ name, size: Size ?? 0, modifiedMs: LastModified?.getTime() ?? Date.now() }];
    });
    return { objects, nextCursor: page.IsTruncated === true ? page.NextContinuationToken : undefined };
  }

  async delete(name: string, { timeoutMs }: StoreCallOptions): Promise<void> {
    requireObjectName(name);
    const command = new DeleteObjectCommand(this.#target(name));
    await this.#s3.calls.run<unknown, true>(
      { what: `delete ${name}`, timeoutMs },
      async (abortSignal) => this.#s3.client.send(command, { abortSignal }),
      (failure) => (failure.code === 'NoSuchKey' ? true : undefined),
    );
  }

  async extendLock(name: string, { mode, untilMs }: ObjectLock, { timeoutMs }: StoreCallOptions): Promise<void> {
    requireObjectName(name);
    // The SDK truncates the date to seconds, which could shorten a lock that ends within the same second.
    const Retention = { Mode: mode, RetainUntilDate: new Date(Math.ceil(untilMs / 1000) * 1000) };
    const command = new PutObjectRetentionCommand({ ...this.#target(name), Retention });
    await this.#s3.calls.run({ what: `extend the lock of ${name}`, timeoutMs }, async (abortSignal) =>
      this.#s3.client.send(command, { abortSignal }),
    );
  }

  async abortUploads(stale: StaleUploads, options: StoreCallOptions): Promise<readonly string[]> {
    requireNameStart(stale.prefix);
    return abortStaleUploads(this.#s3, stale, options);
  }

  async close(): Promise<void> {
    this.#s3.calls.close();
    this.#s3.client.destroy();
  }

  #target(name: string) {
    return { Bucket: this.#s3.bucket, Key: this.#s3.calls.keyOf(name) };
  }

  /** `accept` receives the body's length, and throws to reject it. */
  async #get(
    name: string,
    timeoutMs: number,
    range: string | undefined,
    accept: (size: number) => void,
  ): Promise<Uint8Array | undefined> {
    const command = new GetObjectCommand({ ...this.#target(name), Range: range, ChecksumMode: 'ENABLED' });
    const found = await this.#s3.calls.run(
      { what: `get ${name}`, timeoutMs },
      async (abortSignal) => {
        const response = await this.#s3.client.send(command, { abortSignal });
        return { body: await readBody(response.Body, response.ContentLength, accept) };
      },
      isAbsentKey,
    );
    return 'isAbsent' in found ? undefined : found.body;
  }

  /**
   * Checks that the bucket exists by listing at most one key under the cluster's prefix. HeadBucket would need
   * permission to list the whole bucket, which a cluster in a shared bucket often lacks.
   * @throws ObjectStoreError
   */
  async #requireBucket(call: BucketCall): Promise<void> {
    const command = new ListObjectsV2Command({ Bucket: this.#s3.bucket, Prefix: this.#s3.calls.keyOf(''), MaxKeys: 1 });
    await this.#s3.calls.run(call, async (abortSignal) => this.#s3.client.send(command, { abortSignal }));
  }
}

/**
 * An object counts as missing only if S3 returns NoSuchKey. A 404 from a proxy must not be mistaken for a lost object.
 */
function isAbsentKey({ code }: S3Failure): typeof absent | undefined {
  return code === 'NoSuchKey' ? absent : undefined;
}
