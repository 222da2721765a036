// SPDX-License-Identifier: Apache-2.0
// Implements the object store on Google Cloud Storage. The precondition `ifGenerationMatch=0` makes a write succeed only
// if no live object has its name (https://cloud.google.com/storage/docs/request-preconditions).
import { hash, randomUUID } from 'node:crypto';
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
  ObjectPage,
  ObjectStore,
  ObjectUpload,
  PutOutcome,
  StaleUploads,
  StoreCallOptions,
  UploadOptions,
} from '../../ports/object-store.ts';
import { BucketCalls } from './bucket-calls.ts';
import type { BucketCall } from './bucket-calls.ts';
import { propertyOf } from './call-failure.ts';
import { newGcsClient } from './gcs-client.ts';
import type { GcsClient, GcsSettings } from './gcs-client.ts';
import { gcsErrors, gcsPermissions, ifExists, notGcs } from './gcs-errors.ts';
import { GcsUpload } from './gcs-upload.ts';
import { atMost, exactly, readBody, verifiedCopy } from './object-body.ts';
import type { SizeCheck } from './object-body.ts';

/** The fields that are read from the API's resources, by their `kind`. */
interface Resources {
  readonly 'storage#object': {
    readonly name: string;
    readonly size?: string;
    readonly timeCreated: string;
    readonly crc32c?: string;
  };
  readonly 'storage#objects': {
    readonly items?: readonly Resources['storage#object'][];
    readonly nextPageToken?: string;
  };
}

const contentType = 'application/octet-stream';

/** Each call makes one attempt, without retries. */
export class GcsObjectStore implements ObjectStore {
  /** Every part of a resumable upload, except the last, is a multiple of this size. */
  readonly minPartBytes = 256 * 1024;
  readonly expiresUploads = true;
  readonly #calls: BucketCalls;
  readonly #send: GcsClient;
  readonly #objectsPath: string;

  constructor(settings: GcsSettings) {
    this.#calls = new BucketCalls(`gs://${settings.bucket}`, settings, gcsErrors);
    this.#send = newGcsClient(settings);
    this.#objectsPath = `/storage/v1/b/${settings.bucket}/o`;
  }

  async put(name: string, body: Uint8Array, { crc32, timeoutMs }: BodyOptions): Promise<PutOutcome> {
    requireObjectName(name);
    const sent = verifiedCopy(name, body, crc32);
    const metadata = JSON.stringify({ name: this.#calls.keyOf(name), md5Hash: hash('md5', sent, 'base64') });
    // The SDK's own multipart encoding has a fixed boundary, which stored data could contain.
    const boundary = randomUUID();
    const start = (type: string): string => `--${boundary}\r\nContent-Type: ${type}\r\n\r\n`;
    const before = Buffer.from(`${start('application/json')}${metadata}\r\n${start(contentType)}`);
    const request = {
      ...this.#creation(name, 'multipart'),
      headers: { 'Content-Type': `multipart/related; boundary=${boundary}` },
      body: Buffer.concat([before, sent, Buffer.from(`\r\n--${boundary}--\r\n`)]),
    };
    const call = { what: `put ${name}`, timeoutMs, permission: gcsPermissions.create };
    const response = await this.#calls.run(call, async (signal) => this.#send({ ...request, signal }), ifExists);
    if (response === 'exists') return 'exists';
    this.#resource(call, 'storage#object', response.data);
    return 'created';
  }

  async startUpload(name: string, options: UploadOptions): Promise<ObjectUpload> {
    const parts = new UploadParts(name, options, this.minPartBytes);
    const { partBytes, timeoutMs } = options;
    if (partBytes % this.minPartBytes !== 0)
      throw new ObjectStoreError('invalid', `part size must be a multiple of ${this.minPartBytes}, got ${partBytes}`);
    const request = { ...this.#creation(name, 'resumable'), body: JSON.stringify({ contentType }) };
    const call = { what: `start ${name}`, timeoutMs, permission: gcsPermissions.create };
    const response = await this.#calls.run(call, async (signal) => this.#send({ ...request, signal }), ifExists);
    const upload = { calls: this.#calls, send: this.#send, name, partBytes, parts };
    if (response === 'exists') return new GcsUpload(upload, 'exists');
    const session = URL.parse(response.headers.get('location') ?? '');
    if (session === null) throw this.#calls.error(call, 'the response names no upload session', notGcs);
    // The session's host is ignored, so that tokens are sent only to the configured endpoint.
    return new GcsUpload(upload, { path: session.pathname, query: Object.fromEntries(session.searchParams) });
  }

  async get(name: string, { maxBytes, timeoutMs }: GetOptions): Promise<Uint8Array | undefined> {
    return this.#get(name, timeoutMs, undefined, atMost(name, maxBytes));
  }

  async getRange(name: string, range: ByteRange, { timeoutMs }: StoreCallOptions): Promise<Uint8Array | undefined> {
    requireRange(name, range);
    return this.#get(name, timeoutMs, range, exactly(name, range));
  }

  async head(name: string, { timeoutMs }: StoreCallOptions): Promise<ObjectHead | undefined> {
    const call = { what: `head ${name}`, timeoutMs, permission: gcsPermissions.get };
    const response = await this.#onObject(name, call, async (path, signal) => this.#send({ path, signal }));
    if (response === undefined) return undefined;
    const { size = 0, timeCreated, crc32c } = this.#resource(call, 'storage#object', response.data);
    return { name, size: Number(size), modifiedMs: Date.parse(timeCreated), checksum: crc32c && `CRC32C ${crc32c}` };
  }

  async list({ prefix, limit, cursor }: ListQuery, { timeoutMs }: StoreCallOptions): Promise<ObjectPage> {
    requireListQuery({ prefix, limit });
    const query = { prefix: this.#calls.keyOf(prefix), maxResults: limit, pageToken: cursor };
    const call = { what: `list ${prefix}`.trimEnd(), timeoutMs, permission: gcsPermissions.list };
    const { data } = await this.#calls.run(call, async (signal) =>
      this.#send({ path: this.#objectsPath, query, signal }),
    );
    const { items = [], nextPageToken } = this.#resource(call, 'storage#objects', data);
    const objects = items.flatMap(({ name: key, size = 0, timeCreated }) => {
      const name = this.#calls.nameOf(key);
      return name === undefined ? [] : [{ name, size: Number(size), modifiedMs: Date.parse(timeCreated) }];
    });
    return { objects, nextCursor: nextPageToken };
  }

  async delete(name: string, { timeoutMs }: StoreCallOptions): Promise<void> {
    const call = { what: `delete ${name}`, timeoutMs, permission: gcsPermissions.delete };
    await this.#onObject(name, call, async (path, signal) => this.#send({ method: 'DELETE', path, signal }));
  }

  async abortUploads({ prefix }: StaleUploads): Promise<readonly string[]> {
    requireNameStart(prefix);
    return [];
  }

  async close(): Promise<void> {
    this.#calls.close();
  }

  #creation(name: string, uploadType: 'multipart' | 'resumable') {
    const query = { uploadType, name: this.#calls.keyOf(name), ifGenerationMatch: 0 };
    return { method: 'POST', path: `/upload${this.#objectsPath}`, query } as const;
  }

  async #get(
    name: string,
    timeoutMs: number,
    range: ByteRange | undefined,
    accept: SizeCheck,
  ): Promise<Uint8Array | undefined> {
    const headers = {
      'Accept-Encoding': 'identity',
      ...(range && { Range: `bytes=${range.offset}-${range.offset + range.length - 1}` }),
    };
    const call = { what: `get ${name}`, timeoutMs, permission: gcsPermissions.get };
    return this.#onObject(name, call, async (path, signal) => {
      const response = await this.#send({ path, query: { alt: 'media' }, headers, responseType: 'stream', signal });
      const length = response.headers.get('content-length');
      return readBody(response.data, length === null ? undefined : Number(length), accept);
    });
  }

  /**
   * Returns undefined if the object is missing. No error code distinguishes that from a missing bucket or a proxy's
   * 404, so a listing must confirm it, unless the message is Google's own (O-I3).
   */
  async #onObject<T extends object>(
    name: string,
    call: BucketCall,
    send: (path: string, signal: AbortSignal) => Promise<T>,
  ): Promise<T | undefined> {
    requireObjectName(name);
    const path = `${this.#objectsPath}/${encodeURIComponent(this.#calls.keyOf(name))}`;
    const result = await this.#calls.run(
      call,
      async (signal) => send(path, signal),
      ({ status, message }) => (status === 404 ? message : undefined),
    );
    if (typeof result !== 'string') return result;
    if (result.startsWith('No such object')) return undefined;
    const {
      objects: [first],
      nextCursor,
    } = await this.list({ prefix: name, limit: 1 }, call);
    if (first === undefined ? nextCursor === undefined : first.name !== name) return undefined;
    throw this.#calls.error(call, '404, which a listing did not confirm', { kind: 'unavailable' });
  }

  #resource<K extends keyof Resources>(call: BucketCall, kind: K, data: unknown): Resources[K] {
    if (propertyOf(data, 'kind') !== kind) throw this.#calls.error(call, `expected ${kind}`, notGcs);
    return data as Resources[K];
  }
}
