// SPDX-License-Identifier: Apache-2.0
// Decides whether a node may start with the files of its database, or whether data was lost or is corrupt.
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

/** Lists the torn tails that earlier starts accepted. RocksDB ignores files with such a name. */
const tornTailsFile = 'torn-tails.json';
/** Holds the name of a manifest, and how many of its bytes are known to be on disk. */
const manifestSizeFile = 'manifest-size';

/**
 * Tells whether a directory holds a database. Without CURRENT, RocksDB would create an empty one beside the data.
 * @throws StoreCorruptError when CURRENT is missing but other files of a database exist
 */
export function findStore(path: string): 'missing' | 'present' {
  const names = namesIn(path);
  if (names.includes('CURRENT')) return 'present';
  // When a crash interrupts the creation, the first manifest stays behind, and no data can be lost.
  const left = names.find((name) => /^\d+\.(?:sst|log)$/.test(name) || /^MANIFEST-(?!0*1$)/.test(name));
  if (left !== undefined) throw new StoreCorruptError(`${path} contains ${left} but no CURRENT file; ${advice}`);
  return 'missing';
}

const advice = 'delete this node’s data so that it rejoins as a new replica';

/** Checks the manifest and the write-ahead logs, and records a torn tail that is accepted. @throws StoreCorruptError */
export function checkStoreFiles(path: string, found: 'missing' | 'present'): WalCheck {
  if (found === 'missing') {
    // A new database uses the names of an earlier one's manifests again.
    removeFileDurably(join(path, manifestSizeFile));
    return { kind: 'clean', files: 0, operations: 0 };
  }
  checkLogExists(path);
  checkManifestSize(path);
  const accepted = readTornTails(path);
  const check = checkWal(path, accepted);
  if (check.kind === 'corrupt') {
    throw new StoreCorruptError(
      `the log ${join(path, check.file)} is corrupt at byte ${check.offset}: ${check.reason}; ${advice}`,
    );
  }
  if (check.kind === 'tornTail') {
    // After a crash between RocksDB's recovery and its removal of the old log, the next start must not call this corruption.
    const present = namesIn(path);
    rememberTornTails(path, [...accepted.filter((tail) => present.includes(tail.file)), ...check.tails]);
  }
  return check;
}

/**
 * RocksDB would open without a log, and without the writes in it. It deletes a log, or the first manifest, only after it has
 * created a newer log and synced the directory (DBImpl::Open, FlushJob::WriteLevel0Table), so a crash leaves one of the two.
 */
function checkLogExists(path: string): void {
  if (namesIn(path).some((name) => /^(?:\d+\.log|MANIFEST-0*1)$/.test(name))) return;
  throw new StoreCorruptError(`${path} contains a database but no write-ahead log (*.log); ${advice}`);
}

/** RocksDB would take the cut for an interrupted write, and delete the tables that the lost end names. */
function checkManifestSize(path: string): void {
  const [, name, noted] = /^(MANIFEST-\d+) (\d+)\n$/.exec(readText(path, manifestSizeFile)) ?? [];
  if (name !== currentManifest(path)) return;
  const manifest = join(path, name);
  const size = statSync(manifest, { throwIfNoEntry: false })?.size ?? 0;
  if (size < Number(noted)) {
    throw new StoreCorruptError(`${manifest} is truncated: found ${size} bytes, expected at least ${noted}; ${advice}`);
  }
}

/** Notes the size of the manifest of a database that this process has open. RocksDB only appends to a manifest. */
export function noteManifestSize(path: string): void {
  try {
    // On btrfs, RocksDB leaves this out, so the name of its new log may not be on disk yet.
    syncDirectory(path);
    const name = currentManifest(path);
    writeFileAtomic(join(path, manifestSizeFile), utf8(`${name} ${syncedSize(join(path, name))}\n`));
  } catch {
    // The earlier note stays true, and no data depends on this one: a full disk must not keep the store from closing.
  }
}

/** Takes the size before the fsync, since a flush may append at any time. */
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

/** Empty when the file is missing. Accepts any bytes. */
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

/** An unreadable list counts as empty. At worst, a node is refused that could have started. */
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
