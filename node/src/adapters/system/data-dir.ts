// SPDX-License-Identifier: Apache-2.0
// Defines the layout of `data.dir`, and checks that the node can use that directory.
import { accessSync, constants, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { textOrUndefined, utf8 } from '@shortlink/common/bytes.ts';
import { readFileIfPresent, removeFileDurably, syncDirectory, writeFileAtomic } from './atomic-file.ts';

/** The files and directories of a node. These names are documented for operators. */
export interface DataDirPaths {
  /**
   * The RocksDB directory. Its file lock excludes a second process, and the kernel releases the lock when the process
   * exits.
   */
  readonly store: string;
  /** Chunk copies, which can be fetched again from other nodes or the object store. */
  readonly chunks: string;
  /** Cached parts of chunks that have no local copy. Emptied at each startup. */
  readonly cache: string;
  /** The search index. It is rebuilt if it is missing. */
  readonly search: string;
  /** Exists while the search index is full, so that a restarted node opens the index and reports that. */
  readonly searchFullFile: string;
  /** The click index. It is rebuilt if it is missing. */
  readonly clickIndex: string;
  /** The directory to which a salvage writes the node's data if there is no object store. */
  readonly salvage: string;
  /** The node's process ID, for operators and scripts. It is not used as a lock. */
  readonly pidFile: string;
  /** Written once the database has been created. If this file exists without the database, the data was lost. */
  readonly nodeIdFile: string;
  /** The node's token signing key. It is regenerated if it is missing. */
  readonly tokenKeyFile: string;
  /** The `file:` URLs of the object store and the backup store, once this node has opened them. */
  readonly objectStoreFile: string;
  readonly backupStoreFile: string;
}

export function dataDirPaths(dataDir: string): DataDirPaths {
  return {
    store: join(dataDir, 'store'),
    chunks: join(dataDir, 'chunks'),
    cache: join(dataDir, 'cache'),
    search: join(dataDir, 'search'),
    searchFullFile: join(dataDir, 'search', 'full'),
    clickIndex: join(dataDir, 'click-index'),
    salvage: join(dataDir, 'salvage'),
    pidFile: join(dataDir, 'pid'),
    nodeIdFile: join(dataDir, 'node-id'),
    tokenKeyFile: join(dataDir, 'token-key'),
    objectStoreFile: join(dataDir, 'object-store-url'),
    backupStoreFile: join(dataDir, 'backup-store-url'),
  };
}

/** Creates the directory if necessary. @throws Error with advice if it cannot be created, read or written */
export function prepareDataDir(dataDir: string): DataDirPaths {
  try {
    const made = mkdirSync(dataDir, { recursive: true, mode: 0o700 });
    if (made !== undefined) syncDirectory(join(made, '..'));
    readdirSync(dataDir);
    accessSync(dataDir, constants.W_OK);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const advice = `check the path and its ownership, because this process runs as UID ${process.getuid?.()}`;
    throw new Error(`cannot use data directory ${dataDir}: ${reason}; ${advice}`, { cause });
  }
  return dataDirPaths(dataDir);
}

/**
 * Writes the node ID file, which records that the node has stored data in this directory. The file is outside the
 * database, so that it remains if the database is lost.
 */
export function writeNodeIdFile(paths: DataDirPaths, nodeId: string): void {
  if (readFileIfPresent(paths.nodeIdFile) === undefined) writeFileAtomic(paths.nodeIdFile, utf8(`${nodeId}\n`));
}

export function removeSearchIndex(paths: DataDirPaths): void {
  rmSync(paths.search, { recursive: true, force: true });
}

export function removeClickIndex(paths: DataDirPaths): void {
  rmSync(paths.clickIndex, { recursive: true, force: true });
}

export function hasNodeIdFile(paths: DataDirPaths): boolean {
  return readFileIfPresent(paths.nodeIdFile) !== undefined;
}

/**
 * Call this after opening RocksDB, because only then does this process own the directory. Overwrites any earlier PID.
 */
export function writePidFile(paths: DataDirPaths, pid: number): void {
  writeFileAtomic(paths.pidFile, utf8(`${pid}\n`));
}

/** Call this before closing RocksDB. The file is kept if it has another process's PID. */
export function removePidFile(paths: DataDirPaths, pid: number): void {
  if (readPidFile(paths) === pid) removeFileDurably(paths.pidFile);
}

/**
 * Returns the PID of the directory's last owner, which may have exited. Returns undefined if the file is missing or
 * invalid.
 */
export function readPidFile(paths: DataDirPaths): number | undefined {
  const bytes = readFileIfPresent(paths.pidFile);
  if (bytes === undefined) return undefined;
  const text = textOrUndefined(bytes)?.trim() ?? '';
  return /^[1-9]\d{0,9}$/.test(text) ? Number(text) : undefined;
}

/** Returns the error message for a process that cannot start because another process has RocksDB open. */
export function ownerAdvice(paths: DataDirPaths): string {
  const pid = readPidFile(paths);
  const owner = pid === undefined ? 'another process' : `another process (pid ${pid} according to ${paths.pidFile})`;
  return `${owner} is using this data directory; stop it, or choose another data.dir`;
}
