// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import { constants } from 'node:fs';
import type { Stats } from 'node:fs';
import { mkdir, open, readdir, rm, stat, unlink } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { crc32 } from 'node:zlib';
import { copyBytes } from '@shortlink/common/bytes.ts';
import { dayMs } from '@shortlink/common/durations.ts';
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
  ObjectInfo,
  ObjectPage,
  ObjectStore,
  ObjectUpload,
  PutOutcome,
  StaleUploads,
  StoreCallOptions,
  UploadOptions,
} from '../../ports/object-store.ts';
import { runFileCall } from './file-calls.ts';
import { fromFileError, isAbsent, systemCode } from './file-errors.ts';
import { pathExists, pruneDirectories, publish, syncDirectories } from './file-publish.ts';
import { abortStale, FileUpload, sweep } from './file-upload.ts';

/**
 * The directory for unfinished uploads. It is hidden, so it cannot collide with an object name. Its presence also marks
 * the parent directory as an object store.
 */
const uploadsDirectory = '.uploads';
/** Uploads that are unmodified for this long are assumed to belong to crashed writers. */
const sweepAfterMs = dayMs;
const openTimeoutMs = 60_000;

/**
 * Stores objects as files under one directory, for processes that share a file system with hard links. An object is
 * written to a temporary file and then linked to its name, and both are durable before the call returns. Reads are not
 * verified, so callers must check their own checksums.
 */
export class FileObjectStore implements ObjectStore {
  readonly minPartBytes = 1;
  readonly #root: string;
  readonly #uploads: string;
  #isClosed = false;
  #mayBeAbsent = false;

  private constructor(root: string) {
    this.#root = root;
    this.#uploads = join(root, uploadsDirectory);
  }

  /**
   * Opens the store for reading. It does not access the directory, so it succeeds even if the directory is unavailable.
   * With `mayBeAbsent`, a directory that was never set up is read as it is, and a missing one is empty.
   */
  static forReading(folder: string, mayBeAbsent: boolean = false): FileObjectStore {
    const store = new FileObjectStore(resolve(folder));
    store.#mayBeAbsent = mayBeAbsent;
    return store;
  }

  /** Returns whether a directory has been set up as an object store, and is accessible. */
  static async isAt(directory: string): Promise<boolean> {
    return pathExists(join(directory, uploadsDirectory)).catch(() => false);
  }

  /**
   * Opens a store that was set up earlier, without waiting for its directory. If that is missing or hung, nothing is
   * created, and calls fail until it returns.
   */
  static reopen(directory: string): FileObjectStore {
    const store = new FileObjectStore(resolve(directory));
    // The next start repeats a failed sweep.
    void store.#call('sweep', openTimeoutMs, async () => store.#sweep()).catch(() => undefined);
    return store;
  }

  /** Creates the directory if necessary, and removes the uploads of crashed writers. @throws ObjectStoreError */
  static async open(directory: string): Promise<FileObjectStore> {
    const store = new FileObjectStore(resolve(directory));
    try {
      await runFileCall({ directory: store.#root, what: 'open', timeoutMs: openTimeoutMs }, async () => {
        const made = await mkdir(store.#uploads, { recursive: true, mode: 0o700 });
        if (made !== undefined)
          await syncDirectories(dirname(made), relative(dirname(made), join(store.#uploads, 'any')));
        await store.#sweep();
      });
    } catch (error) {
      throw fromFileError(store.#root, error);
    }
    return store;
  }

  async put(name: string, body: Uint8Array, { crc32: expected, timeoutMs }: BodyOptions): Promise<PutOutcome> {
    requireObjectName(name);
    const sent = copyBytes(body);
    return this.#call(`put ${name}`, timeoutMs, async () => {
      verify(name, sent, expected);
      const file = join(this.#uploads, randomUUID());
      try {
        await writeSynced(file, sent);
        const outcome = await publish(this.#root, file, name);
        if (outcome === 'gone') throw new ObjectStoreError('unavailable', `${file} was removed while being written`);
        return outcome;
      } finally {
        await rm(file, { force: true });
      }
    });
  }

  async startUpload(name: string, options: UploadOptions): Promise<ObjectUpload> {
    const parts = new UploadParts(name, options, this.minPartBytes);
    const location = { root: this.#root, directory: join(this.#uploads, randomUUID()), name };
    const upload = await this.#call(`start ${name}`, options.timeoutMs, async () => FileUpload.start(location, parts));
    return {
      writePart: async (number, body, { crc32: expected, timeoutMs }) => {
        const sent = copyBytes(body);
        await this.#call(`part ${number} of ${name}`, timeoutMs, async () => {
          verify(`part ${number} of ${name}`, sent, expected);
          await upload.writePart(number, sent);
        });
      },
      complete: async ({ timeoutMs }) => this.#call(`complete ${name}`, timeoutMs, async () => upload.complete()),
      abort: async ({ timeoutMs }) => this.#call(`abort ${name}`, timeoutMs, async () => upload.abort()),
    };
  }

  async get(name: string, { maxBytes, timeoutMs }: GetOptions): Promise<Uint8Array | undefined> {
    requireObjectName(name);
    return this.#call(`get ${name}`, timeoutMs, async () =>
      this.#read(name, (size) => {
        if (size <= maxBytes) return { offset: 0, length: size };
        throw new ObjectStoreError(
          'invalid',
          `${name} is ${size} bytes, which exceeds the limit of ${maxBytes}: use range reads`,
        );
      }),
    );
  }

  async getRange(name: string, range: ByteRange, { timeoutMs }: StoreCallOptions): Promise<Uint8Array | undefined> {
    requireObjectName(name);
    requireRange(name, range);
    return this.#call(`get ${name}`, timeoutMs, async () =>
      this.#read(name, (size) => {
        const end = range.offset + range.length;
        if (end <= size) return range;
        throw new ObjectStoreError('corrupt', `${name} ends at byte ${size}, before ${end}`);
      }),
    );
  }

  async head(name: string, { timeoutMs }: StoreCallOptions): Promise<ObjectHead | undefined> {
    requireObjectName(name);
    return this.#call(`head ${name}`, timeoutMs, async () => {
      const info = await this.#info(name);
      return info && { ...info, checksum: undefined };
    });
  }

  async list(query: ListQuery, { timeoutMs }: StoreCallOptions): Promise<ObjectPage> {
    requireListQuery(query);
    return this.#call(`list ${query.prefix}`, timeoutMs, async () => {
      const objects: ObjectInfo[] = [];
      if (this.#mayBeAbsent && !(await pathExists(this.#root))) return { objects, nextCursor: undefined };
      for await (const name of namesAfter(this.#root, query.prefix, query.cursor ?? '')) {
        const last = objects.at(-1)?.name;
        if (objects.length === query.limit) return { objects, nextCursor: last };
        const info = await this.#info(name);
        if (info !== undefined) objects.push(info);
      }
      // A missing directory is treated as having no objects, so an unmounted store would look empty. Check that the
      // store still exists.
      await this.#requireStore();
      return { objects, nextCursor: undefined };
    });
  }

  async delete(name: string, { timeoutMs }: StoreCallOptions): Promise<void> {
    requireObjectName(name);
    await this.#call(`delete ${name}`, timeoutMs, async () => {
      try {
        await unlink(join(this.#root, name));
      } catch (error) {
        // The name may be a directory that holds other objects. Linux then reports EISDIR, and other POSIX systems
        // EPERM.
        const isDirectoryAt = systemCode(error) === 'EISDIR' || (await this.#isDirectory(name));
        if (!isDirectoryAt && !isAbsent(error)) throw error;
      }
      await syncDirectories(this.#root, name);
      await pruneDirectories(this.#root, name);
    });
  }

  async abortUploads(stale: StaleUploads, { timeoutMs }: StoreCallOptions): Promise<readonly string[]> {
    requireNameStart(stale.prefix);
    return this.#call('abort uploads', timeoutMs, async () => abortStale(this.#uploads, stale));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
  }

  async #call<T>(what: string, timeoutMs: number, work: () => Promise<T>): Promise<T> {
    if (this.#isClosed) throw new ObjectStoreError('unavailable', `${what}: the object store is closed`);
    try {
      return await runFileCall({ directory: this.#root, what, timeoutMs }, async () =>
        work().catch(async (error: unknown) => {
          if (isAbsent(error)) await this.#requireStore();
          throw error;
        }),
      );
    } catch (error) {
      throw fromFileError(this.#root, error);
    }
  }

  async #sweep(): Promise<void> {
    await sweep(this.#uploads, Date.now() - sweepAfterMs);
  }

  async #read(name: string, rangeOf: (size: number) => ByteRange): Promise<Uint8Array | undefined> {
    const file = await this.#open(name);
    if (file === undefined) return undefined;
    try {
      const stats = await file.stat();
      if (!stats.isFile()) return undefined;
      return await readRange(name, file, rangeOf(stats.size));
    } finally {
      await file.close();
    }
  }

  async #open(name: string): Promise<FileHandle | undefined> {
    try {
      // Do not follow symbolic links, because this store never creates any.
      return await open(join(this.#root, name), constants.O_RDONLY | constants.O_NOFOLLOW);
    } catch (error) {
      return this.#absent(error);
    }
  }

  async #info(name: string): Promise<ObjectInfo | undefined> {
    const stats = await this.#stats(name);
    if (stats?.isFile() !== true) return undefined;
    return { name, size: stats.size, modifiedMs: Math.floor(stats.mtimeMs) };
  }

  async #isDirectory(name: string): Promise<boolean> {
    return (await this.#stats(name))?.isDirectory() === true;
  }

  async #stats(name: string): Promise<Stats | undefined> {
    try {
      return await stat(join(this.#root, name));
    } catch (error) {
      return this.#absent(error);
    }
  }

  /**
   * Returns undefined if the error means that the object is missing.
   * @throws if the whole store is missing, for example because its volume is not mounted
   */
  async #absent(error: unknown): Promise<undefined> {
    if (!isAbsent(error)) throw error;
    await this.#requireStore();
  }

  async #requireStore(): Promise<void> {
    if (this.#mayBeAbsent) return;
    if (await pathExists(this.#uploads)) return;
    const problem = (await pathExists(this.#root))
      ? `lacks ${uploadsDirectory}, so it was emptied or is not mounted: mount it, or create ${this.#uploads} to use the directory with its current contents`
      : `not found: mount it, or create ${this.#uploads} to use an empty directory`;
    throw new ObjectStoreError('unavailable', `object store directory ${this.#root} ${problem}`);
  }
}

function verify(what: string, body: Uint8Array, expected: number | undefined): void {
  if (expected === undefined || crc32(body) === expected) return;
  throw new ObjectStoreError('corrupt', `checksum mismatch for ${what}: upload it again`);
}

async function writeSynced(path: string, body: Uint8Array): Promise<void> {
  const file = await open(path, 'wx', 0o600);
  try {
    await file.writeFile(body);
    await file.sync();
  } finally {
    await file.close();
  }
}

async function readRange(name: string, file: FileHandle, { offset, length }: ByteRange): Promise<Uint8Array> {
  const out = new Uint8Array(length);
  for (let done = 0; done < length;) {
    const { bytesRead } = await file.read(out, done, length - done, offset + done);
    if (bytesRead === 0) throw new ObjectStoreError('corrupt', `${name} was truncated while being read`);
    done += bytesRead;
  }
  return out;
}

/**
 * Lists the objects under `root` whose names start with `prefix` and sort after `after`, in byte order. Hidden entries,
 * symbolic links and devices are skipped.
 */
async function* namesAfter(root: string, prefix: string, after: string, directory = ''): AsyncGenerator<string> {
  for (const key of await sortedEntries(root, directory)) {
    if (key.endsWith('/')) {
      const canMatch = key.startsWith(prefix) || prefix.startsWith(key);
      const isBeforeCursor = key <= after && !after.startsWith(key);
      if (canMatch && !isBeforeCursor) yield* namesAfter(root, prefix, after, key);
    } else if (key.startsWith(prefix) && key > after) {
      yield key;
    }
  }
}

/**
 * Returns sorted paths relative to the root. A slash is appended to directory names before sorting, so that `a.b` sorts
 * before `a/b`.
 */
async function sortedEntries(root: string, directory: string): Promise<string[]> {
  try {
    const entries = await readdir(join(root, directory), { withFileTypes: true });
    return entries
      .filter((entry) => !entry.name.startsWith('.') && (entry.isDirectory() || entry.isFile()))
      .map((entry) => `${directory}${entry.name}${entry.isDirectory() ? '/' : ''}`)
      .toSorted();
  } catch (error) {
    // The directory may have been removed concurrently, which happens when its last object is deleted.
    if (directory !== '' && isAbsent(error)) return [];
    throw error;
  }
}
