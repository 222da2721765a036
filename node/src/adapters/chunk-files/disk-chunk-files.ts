// SPDX-License-Identifier: Apache-2.0
import { mkdir, open, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ChunkDiskFullError } from '../../ports/chunk-files.ts';
import type { ChunkFileWriter, ChunkFiles } from '../../ports/chunk-files.ts';
import type { ChunkCopies } from '../../ports/chunk-peers.ts';
import { FileHandles } from './file-handles.ts';
import { isDiskFull, readFully, writeFully } from './file-io.ts';

const unfinishedPrefix = '.unfinished-';
/** The maximum number of open read handles, on each thread that reads chunks. */
export const openFilesMax = 64;

/** Read-only access to the chunk copies in a directory, for threads that do not modify them. */
export class DiskChunkReader implements ChunkCopies {
  readonly #handles: FileHandles;

  constructor(directory: string) {
    this.#handles = new FileHandles(openFilesMax, async (name) => open(pathOf(directory, name), 'r'));
  }

  /**
   * Resolves with undefined if there is no intact copy, in which case the caller reads the chunk from another source.
   */
  async read(name: string, offset: number, length: number): Promise<Uint8Array | undefined> {
    return this.#handles.use(name, async (handle) => readFully(handle, offset, length));
  }

  /** Closes the cached handle of a copy, so that the next read reopens the file, which may have been replaced. */
  async forget(name: string): Promise<void> {
    await this.#handles.forget(name);
  }

  async close(): Promise<void> {
    await this.#handles.close();
  }
}

/**
 * Creates, reads and removes the chunk copies in a directory that this process owns. A copy is written to a temporary
 * file, fsynced and renamed, so a partial copy is never visible.
 */
export class DiskChunkFiles implements ChunkFiles {
  readonly #directory: string;
  readonly #reader: DiskChunkReader;
  readonly availableBytes: () => number;
  #attempts = 0;

  private constructor(directory: string, availableBytes: () => number) {
    this.#directory = directory;
    this.availableBytes = availableBytes;
    this.#reader = new DiskChunkReader(directory);
  }

  /**
   * Creates the directory if necessary, and removes unfinished copies left by a crash. `availableBytes` reports the
   * free disk space.
   */
  static async open(directory: string, availableBytes = () => Number.POSITIVE_INFINITY): Promise<DiskChunkFiles> {
    await mkdir(directory, { recursive: true });
    for (const name of await readdir(directory)) {
      if (name.startsWith(unfinishedPrefix)) await rm(join(directory, name), { force: true });
    }
    return new DiskChunkFiles(directory, availableBytes);
  }

  async list(): Promise<readonly string[]> {
    const names = (await readdir(this.#directory)).filter((name) => !name.startsWith('.'));
    return names.map((name) => decodeURIComponent(name));
  }

  async create(name: string): Promise<ChunkFileWriter> {
    const unfinished = join(this.#directory, `${unfinishedPrefix}${++this.#attempts}`);
    const handle = await mapDiskFull(async () => open(unfinished, 'wx+', 0o600));
    return {
      append: async (bytes) => mapDiskFull(async () => writeFully(handle, bytes)),
      read: async (offset, length) => readFully(handle, offset, length).catch(() => undefined),
      finish: async () => {
        await mapDiskFull(async () => handle.sync());
        await handle.close();
        await this.#reader.forget(name);
        await rename(unfinished, pathOf(this.#directory, name));
        await this.#syncDirectory();
      },
      abort: async () => {
        await handle.close().catch(() => undefined);
        await rm(unfinished, { force: true });
      },
    };
  }

  async read(name: string, offset: number, length: number): Promise<Uint8Array | undefined> {
    return this.#reader.read(name, offset, length);
  }

  async remove(name: string): Promise<void> {
    await this.#reader.forget(name);
    await rm(pathOf(this.#directory, name), { force: true });
  }

  async close(): Promise<void> {
    await this.#reader.close();
  }

  async #syncDirectory(): Promise<void> {
    const handle = await open(this.#directory, 'r');
    try {
      await handle.sync();
    } finally {
      await handle.close();
    }
  }
}

/** Escapes the slashes in object names, so that all files are in one directory. */
export function pathOf(directory: string, name: string): string {
  return join(directory, encodeURIComponent(name));
}

/** Runs `work`. @throws ChunkDiskFullError if it fails for lack of disk space */
async function mapDiskFull<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    if (!isDiskFull(cause)) throw cause;
    throw new ChunkDiskFullError('not enough disk space for more chunk copies; reads will use other sources', {
      cause,
    });
  }
}
