// SPDX-License-Identifier: Apache-2.0
// Checks a node's database files at startup for lost or corrupt data.
import { closeSync, fstatSync, fsyncSync, openSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { StoreCorruptError } from '../../ports/kv-engine.ts';
import {
  isNotFound,
  readFileIfPresent,
  removeFileDurably,
  syncDirectory,
  writeFileAtomic,
} from '../system/atomic-file.ts';
import type { TornTail, WalCheck } from './wal-scan.ts';
import { checkWal } from './wal-scan.ts';

/**
 * The file that lists the torn tails (partially written final log records) accepted during earlier startups. RocksDB
 * ignores this file.
 */
const tornTailsFile = 'torn-tails.json';
/** Records the name of a manifest, and how many of its bytes are known to be durable. */
const manifestSizeFile = 'manifest-size';
/** Names a manifest whose tables have every write. RocksDB begins a new manifest before it accepts another write. */
const flushedFile = 'flushed';

/**
 * Returns whether a directory contains a database. Without CURRENT, RocksDB would create an empty database next to the
 * existing data.
 * @throws StoreCorruptError if CURRENT is missing but other database files exist
 */
export function findStore(path: string): 'missing' | 'present' {
  const names = namesIn(path);
  if (names.includes('CURRENT')) return 'present';
  // A crash during database creation leaves only the first manifest. Ignore that manifest, because the database had no
  // data yet.
  const left = names.find((name) => /^\d+\.(?:sst|log)$/.test(name) || /^MANIFEST-(?!0*1$)/.test(name));
  if (left !== undefined) throw new StoreCorruptError(`${path} contains ${left} but no CURRENT file`);
  return 'missing';
}

/**
 * Checks the manifest and the write-ahead logs, and records any torn tail that it accepts. @throws StoreCorruptError
 */
export function checkStoreFiles(path: string, found: 'missing' | 'present'): WalCheck {
  if (found === 'missing') {
    // Remove the records about manifests, because a new database reuses the manifest names of any earlier database in
    // this directory.
    for (const name of [manifestSizeFile, flushedFile]) removeFileDurably(join(path, name));
    return { kind: 'clean', files: 0, operations: 0 };
  }
  if (readText(path, flushedFile) !== `${currentManifest(path)}\n`) checkLogExists(path);
  checkManifestSize(path);
  const accepted = readTornTails(path);
  const check = checkWal(path, accepted);
  if (check.kind === 'corrupt') {
    throw new StoreCorruptError(
      `the log ${join(path, check.file)} is corrupt at byte ${check.offset}: ${check.reason}`,
    );
  }
  if (check.kind === 'tornTail') {
    // Record the torn tail. If the node crashes after RocksDB has recovered but before it has removed the old log, the
    // next startup must not treat that tail as corruption.
    const present = namesIn(path);
    rememberTornTails(path, [...accepted.filter((tail) => present.includes(tail.file)), ...check.tails]);
  }
  return check;
}

/**
 * Detects a missing write-ahead log. RocksDB would ignore its absence and lose the writes in it. RocksDB deletes a log
 * or the first manifest only after creating a newer log and syncing the directory (DBImpl::Open,
 * FlushJob::WriteLevel0Table). Even after a crash, the directory must therefore contain a log or the first manifest.
 */
function checkLogExists(path: string): void {
  if (namesIn(path).some((name) => /^(?:\d+\.log|MANIFEST-0*1)$/.test(name))) return;
  throw new StoreCorruptError(`${path} contains a database but no write-ahead log (*.log)`);
}

/**
 * Detects a truncated manifest. RocksDB would mistake the truncation for an interrupted write, and delete the tables
 * that were listed only in the lost part.
 */
function checkManifestSize(path: string): void {
  const [, name, recorded] = /^(MANIFEST-\d+) (\d+)\n$/.exec(readText(path, manifestSizeFile)) ?? [];
  if (name !== currentManifest(path)) return;
  const manifest = join(path, name);
  const size = statSync(manifest, { throwIfNoEntry: false })?.size ?? 0;
  if (size < Number(recorded)) {
    throw new StoreCorruptError(`${manifest} is truncated: found ${size} bytes, expected at least ${recorded}`);
  }
}

/**
 * Records the manifest size of a database that this process has open. RocksDB only appends to a manifest, so the size
 * is a lower bound for later checks.
 */
export function recordManifestSize(path: string): void {
  try {
    // RocksDB skips this directory sync on btrfs, so its new log's directory entry may not be durable yet.
    syncDirectory(path);
    const name = currentManifest(path);
    writeFileAtomic(join(path, manifestSizeFile), utf8(`${name} ${syncedSize(join(path, name))}\n`));
  } catch {
    // Ignore errors, so that a full disk does not prevent the store from closing. The previously recorded size is still
    // valid, and no data depends on recording the new size.
  }
}

/** Records that a closed database needs no write-ahead log. */
export function recordFlush(path: string): void {
  try {
    writeFileAtomic(join(path, flushedFile), utf8(`${currentManifest(path)}\n`));
  } catch {
    // Without the record, the next start only requires the empty log to exist.
  }
}

/**
 * Fsyncs a file and returns its durable size. The size is read before the fsync, because a RocksDB flush may append
 * more at any time.
 */
function syncedSize(file: string): number {
  const descriptor = openSync(file, 'r');
  try {
    const { size } = fstatSync(descriptor);
    fsyncSync(descriptor);
    return size;
  } finally {
    closeSync(descriptor);
  }
}

function currentManifest(path: string): string {
  return readText(path, 'CURRENT').trim();
}

/** Returns an empty string if the file is missing. Invalid UTF-8 is tolerated. */
function readText(path: string, name: string): string {
  return new TextDecoder().decode(readFileIfPresent(join(path, name)));
}

function namesIn(path: string): string[] {
  try {
    return readdirSync(path);
  } catch (error) {
    if (isNotFound(error)) return [];
    throw error;
  }
}

function rememberTornTails(path: string, tails: readonly TornTail[]): void {
  writeFileAtomic(join(path, tornTailsFile), utf8(`${JSON.stringify({ version: 1, tails })}\n`));
}

/**
 * Returns the recorded torn tails, or an empty list if the file is missing or invalid. The worst result of losing the
 * list is that the node fails to start although its data is intact.
 */
function readTornTails(path: string): TornTail[] {
  const bytes = readFileIfPresent(join(path, tornTailsFile));
  if (bytes === undefined) return [];
  try {
    const parsed: unknown = JSON.parse(fromUtf8(bytes));
    if (typeof parsed !== 'object' || parsed === null || !('tails' in parsed) || !Array.isArray(parsed.tails))
      return [];
    return parsed.tails.filter(isTornTail);
  } catch {
    return [];
  }
}

function isTornTail(value: unknown): value is TornTail {
  return (
    typeof value === 'object' &&
    value !== null &&
    'file' in value &&
    typeof value.file === 'string' &&
    'offset' in value &&
    typeof value.offset === 'number' &&
    'sizeBytes' in value &&
    typeof value.sizeBytes === 'number'
  );
}
