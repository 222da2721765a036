// SPDX-License-Identifier: Apache-2.0
// Names the files and folders in `data.dir`, and checks that the node can use this directory.
import { accessSync, constants, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { textOrUndefined, utf8 } from '@shortlink/common/bytes.ts';
import { readFileIfPresent, removeFileDurably, syncDirectory, writeFileAtomic } from './atomic-file.ts';

/** The files and folders of a node. Operators know these names from the manual. */
export interface DataDirPaths {
  /** RocksDB. Its file lock keeps a second process out; the kernel releases the lock when the process ends. */
  readonly store: string;
  /** Copies of chunks, which can be copied again from other nodes or the object store. */
  readonly chunks: string;
  /** Cached parts of chunks that have no copy here. Emptied at each start. */
  readonly cache: string;
  /** The search index. It is rebuilt if it is missing. */
  readonly search: string;
  /** Where a salvage writes the node's data if there is no object store. */
  readonly salvage: string;
  /** Process id of the node, for people and scripts. It is not the lock. */
  readonly pidFile: string;
  /** Written when the database has been created. If the database is missing later, it was lost. */
  readonly nodeIdFile: string;
  /** The key with which the node signs tokens. A node without it makes a new one. */
  readonly tokenKeyFile: string;
}

export function dataDirPaths(dataDir: string): DataDirPaths {
  return {
    store: join(dataDir, 'store'),
    chunks: join(dataDir, 'chunks'),
    cache: join(dataDir, 'cache'),
    search: join(dataDir, 'search'),
    salvage: join(dataDir, 'salvage'),
    pidFile: join(dataDir, 'pid'),
    nodeIdFile: join(dataDir, 'node-id'),
    tokenKeyFile: join(dataDir, 'token-key'),
  };
}

/** Creates the directory when it is missing. @throws Error with advice when it cannot be created, read or written to */
export function prepareDataDir(dataDir: string): DataDirPaths {
  try {
    const made = mkdirSync(dataDir, { recursive: true, mode: 0o700 });
    if (made !== undefined) syncDirectory(join(made, '..'));
    readdirSync(dataDir);
    accessSync(dataDir, constants.W_OK);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new Error(`cannot use data directory ${dataDir}: ${reason}; check the path and its ownership`, { cause });
  }
  return dataDirPaths(dataDir);
}

/**
 * Records that the node has stored data here. The file lies outside the database, so that it survives the loss of the
 * database.
 */
export function writeNodeIdFile(paths: DataDirPaths, nodeId: string): void {
  if (readFileIfPresent(paths.nodeIdFile) === undefined) writeFileAtomic(paths.nodeIdFile, utf8(`${nodeId}\n`));
}

export function removeSearchIndex(paths: DataDirPaths): void {
  rmSync(paths.search, { recursive: true, force: true });
}

export function hasNodeIdFile(paths: DataDirPaths): boolean {
  return readFileIfPresent(paths.nodeIdFile) !== undefined;
}

/**
 * Call this when RocksDB is open: only then does this process own the directory. Replaces the pid of an earlier
 * process.
 */
export function writePidFile(paths: DataDirPaths, pid: number): void {
  writeFileAtomic(paths.pidFile, utf8(`${pid}\n`));
}

/** Call this before RocksDB is closed. A file that names another process is kept. */
export function removePidFile(paths: DataDirPaths, pid: number): void {
  if (readPidFile(paths) === pid) removeFileDurably(paths.pidFile);
}

/**
 * The last process that owned the directory, which may have ended. Undefined when the file is missing or holds no
 * number.
 */
export function readPidFile(paths: DataDirPaths): number | undefined {
  const bytes = readFileIfPresent(paths.pidFile);
  if (bytes === undefined) return undefined;
  const text = textOrUndefined(bytes)?.trim() ?? '';
  return /^[1-9]\d{0,9}$/.test(text) ? Number(text) : undefined;
}

/** The message for a process that was refused because another one uses RocksDB. */
export function ownerAdvice(paths: DataDirPaths): string {
  const pid = readPidFile(paths);
  const owner = pid === undefined ? 'another process' : `another process (pid ${pid} according to ${paths.pidFile})`;
  return `${owner} is using this data directory; stop it, or choose another data.dir`;
}
