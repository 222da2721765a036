// SPDX-License-Identifier: Apache-2.0
// Implements the object store on Azure Blob Storage. Each object is a block blob, written with `If-None-Match: *`.
import { hash, randomUUID } from 'node:crypto';
import type { BlockBlobClient, ContainerClient } from '@azure/storage-blob';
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
  CompleteOutcome,
  GetOptions,
  ListQuery,
  ObjectHead,
  ObjectPage,
  ObjectStore,
  ObjectUpload,
  PutOutcome,
  StaleUploads,
  StoreCallOptions,
  UploadOptions,
} from '../../ports/object-store.ts';
import { newAzureClient } from './azure-client.ts';
import type { AzureSettings } from './azure-client.ts';
import { azureErrors, azurePermissions, ifExists, ifMissing } from './azure-errors.ts';
import { BucketCalls } from './bucket-calls.ts';
import type { BucketCall } from './bucket-calls.ts';
import { atMost, exactly, readBody, verifiedCopy } from './object-body.ts';
import type { SizeCheck } from './object-body.ts';

interface UploadTarget {
  readonly calls: BucketCalls;
  readonly blob: () => Promise<BlockBlobClient>;
  readonly name: string;
  readonly parts: UploadParts;
}

/** Each call makes one attempt, without retries. */
export class AzureObjectStore implements ObjectStore {
  readonly minPartBytes = 1;
  readonly expiresUploads = true;
  readonly #calls: BucketCalls;
  readonly #container: () => Promise<ContainerClient>;

  constructor(settings: AzureSettings) {
    this.#calls = new BucketCalls(`azure://${settings.account}/${settings.container}`, settings, azureErrors);
    this.#container = newAzureClient(settings);
  }

  async put(name: string, body: Uint8Array, { crc32, timeoutMs }: BodyOptions): Promise<PutOutcome> {
    this.#requireCreatable(name);
    const sent = verifiedCopy(name, body, crc32);
    const options = {
      conditions: { ifNoneMatch: '*' },
      blobHTTPHeaders: { blobContentMD5: hash('md5', sent, 'buffer') },
    };
    const response = await this.#calls.run(
      { what: `put ${name}`, timeoutMs, permission: azurePermissions.write },
      async (abortSignal) => (await this.#blob(name)).upload(sent, sent.length, { ...options, abortSignal }),
      ifExists,
    );
    return response === 'exists' ? 'exists' : 'created';
  }

  async startUpload(name: string, options: UploadOptions): Promise<ObjectUpload> {
    this.#requireCreatable(name);
    const parts = new UploadParts(name, options, this.minPartBytes);
    return new AzureUpload({ calls: this.#calls, blob: async () => this.#blob(name), name, parts });
  }

  async get(name: string, { maxBytes, timeoutMs }: GetOptions): Promise<Uint8Array | undefined> {
    return this.#get(name, timeoutMs, undefined, atMost(name, maxBytes));
  }

  async getRange(name: string, range: ByteRange, { timeoutMs }: StoreCallOptions): Promise<Uint8Array | undefined> {
    requireRange(name, range);
    return this.#get(name, timeoutMs, range, exactly(name, range));
  }

  async head(name: string, { timeoutMs }: StoreCallOptions): Promise<ObjectHead | undefined> {
    const call = { what: `head ${name}`, timeoutMs, permission: azurePermissions.read };
    const found = await this.#onBlob(name, call, async (blob, abortSignal) => blob.getProperties({ abortSignal }));
    if (found === undefined) return undefined;
    const { blobType, contentLength: size, lastModified, contentMD5 } = found;
    if (blobType === undefined || size === undefined || lastModified === undefined) throw this.#notAzure(call);
    const checksum = contentMD5 && `MD5 ${Buffer.from(contentMD5).toString('base64')}`;
    return { name, size, modifiedMs: lastModified.getTime(), checksum };
  }

  async list({ prefix, limit, cursor }: ListQuery, { timeoutMs }: StoreCallOptions): Promise<ObjectPage> {
    requireListQuery({ prefix, limit });
    const call = { what: `list ${prefix}`.trimEnd(), timeoutMs, permission: azurePermissions.list };
    const page = await this.#calls.run(call, async (abortSignal) => {
      const blobs = (await this.#container()).listBlobsFlat({ prefix: this.#calls.keyOf(prefix), abortSignal });
      return blobs.byPage({ maxPageSize: limit, ...(cursor !== undefined && { continuationToken: cursor }) }).next();
    });
    if (page.done === true || !page.value.containerName) throw this.#notAzure(call);
    const { segment, continuationToken } = page.value;
    const objects = segment.blobItems.flatMap(({ name: key, properties: { contentLength = 0, lastModified } }) => {
      const name = this.#calls.nameOf(key);
      return name === undefined ? [] : [{ name, size: contentLength, modifiedMs: lastModified.getTime() }];
    });
    return { objects, nextCursor: continuationToken === '' ? undefined : continuationToken };
  }

  async delete(name: string, { timeoutMs }: StoreCallOptions): Promise<void> {
    const call = { what: `delete ${name}`, timeoutMs, permission: azurePermissions.delete };
    await this.#onBlob(name, call, async (blob, abortSignal) => blob.delete({ abortSignal }));
  }

  async abortUploads({ prefix }: StaleUploads): Promise<readonly string[]> {
    requireNameStart(prefix);
    return [];
  }

  async close(): Promise<void> {
    this.#calls.close();
  }

  async #get(
    name: string,
    timeoutMs: number,
    range: ByteRange | undefined,
    accept: SizeCheck,
  ): Promise<Uint8Array | undefined> {
    const call = { what: `get ${name}`, timeoutMs, permission: azurePermissions.read };
    return this.#onBlob(name, call, async (blob, abortSignal) => {
      const response = await blob.download(range?.offset, range?.length, { abortSignal, maxRetryRequests: 0 });
      return readBody(response.readableStreamBody, response.contentLength, accept);
    });
  }

  /** Returns undefined if the blob is missing. */
  async #onBlob<T extends object>(
    name: string,
    call: BucketCall,
    send: (blob: BlockBlobClient, signal: AbortSignal) => Promise<T>,
  ): Promise<T | undefined> {
    requireObjectName(name);
    const result = await this.#calls.run(call, async (signal) => send(await this.#blob(name), signal), ifMissing);
    return result === 'missing' ? undefined : result;
  }

  async #blob(name: string): Promise<BlockBlobClient> {
    return (await this.#container()).getBlockBlobClient(this.#calls.keyOf(name));
  }

  #requireCreatable(name: string): void {
    requireObjectName(name);
    const key = this.#calls.keyOf(name);
    if (/\.(?:\/|$)/.test(key))
      throw new ObjectStoreError('invalid', `cannot create ${key}: in Azure, a path segment must not end with a dot`);
  }

  #notAzure(call: BucketCall): ObjectStoreError {
    return this.#calls.error(call, 'this is not a Blob Storage response', {
      kind: 'unavailable',
      advice: 'check objectStore.endpoint',
    });
  }
}

/**
 * Uploads a large object to Azure Blob Storage. Each part is staged as a block of the blob, and a conditional Put Block
 * List creates the blob from them. Azure discards uncommitted blocks when another writer creates the blob, or after a
 * week (https://learn.microsoft.com/rest/api/storageservices/put-block-list).
 */
class AzureUpload implements ObjectUpload {
  readonly #target: UploadTarget;
  /** Concurrent uploads of one name share the blob's uncommitted blocks, so their block IDs must differ. */
  readonly #id = randomUUID();
  #isAborted = false;

  constructor(target: UploadTarget) {
    this.#target = target;
  }

  async writePart(number: number, body: Uint8Array, { crc32, timeoutMs }: BodyOptions): Promise<void> {
    const { calls, blob, name, parts } = this.#target;
    const call = { what: `part ${number} of ${name}`, timeoutMs, permission: azurePermissions.write };
    parts.offsetOf(number, body.length);
    if (this.#isAborted) throw calls.error(call, 'the upload no longer exists: start a new one', { kind: 'invalid' });
    const sent = verifiedCopy(name, body, crc32);
    const transactionalContentMD5 = hash('md5', sent, 'buffer');
    await calls.run(call, async (abortSignal) =>
      (await blob()).stageBlock(this.#blockId(number), sent, sent.length, { transactionalContentMD5, abortSignal }),
    );
    parts.written(number, sent.length);
  }

  async complete({ timeoutMs }: StoreCallOptions): Promise<CompleteOutcome> {
    const { calls, blob, name, parts } = this.#target;
    const blocks = Array.from({ length: parts.whole().count }, (_, i) => this.#blockId(i + 1));
    if (this.#isAborted) return 'gone';
    return calls.run<CompleteOutcome, CompleteOutcome>(
      { what: `complete ${name}`, timeoutMs, permission: azurePermissions.write },
      async (abortSignal) => {
        await (await blob()).commitBlockList(blocks, { conditions: { ifNoneMatch: '*' }, abortSignal });
        return 'created';
      },
      (failure) => (failure.code === 'InvalidBlockList' ? 'gone' : ifExists(failure)),
    );
  }

  /** The blocks are left to expire. Only deleting the blob removes them, and another writer may have created it. */
  async abort(): Promise<void> {
    this.#isAborted = true;
  }

  /** All block IDs of a blob must have the same length. */
  #blockId(number: number): string {
    return btoa(`${this.#id}-${String(number).padStart(5, '0')}`);
  }
}
