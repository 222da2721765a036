// SPDX-License-Identifier: Apache-2.0
// Simulates a power cut by discarding unsynced changes in a directory. `kill -9` alone loses nothing, because the
// operating system keeps the data that the process wrote.
import {
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import type { Stats } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * A change to a directory entry that is not yet durable, because the directory has not been synced. Changes are read
 * from the journal. Each journal line has one of the following forms, with tabs between the fields. DIR is the inode of
 * a directory.
 * - `create DIR INODE PATH`: a file or directory was created.
 * - `rename DIR KEPT FROM TO`: a file was renamed. KEPT identifies the replaced file, which is saved in `kept`.
 * - `remove DIR KEPT PATH`: a file was removed.
 * - `folder DIR`: an fsync of the directory completed.
 * - `sync INODE SIZE`: an fsync of the file completed. SIZE is the file's size before the fsync.
 * - `over INODE OFFSET`: existing bytes of the file were overwritten.
 */
interface NameChange {
  readonly folder: string;
  readonly undo: () => void;
}

export interface Loss {
  /** The number of creations, renames and removals that were undone. */
  readonly names: number;
  readonly bytes: number;
}

/** A node's configuration and log files, which power cuts do not affect. */
const notData = new Set(['config.yaml', 'log']);

/** Uses the journal from faults.c to track how much of each file in a directory tree is durable. */
export class Disk {
  readonly #directory: string;
  readonly #journal: string;
  readonly #kept: string;
  /** The size of each file at the start of the journal, keyed by inode. */
  #sizes = new Map<string, number>();

  /** `faults` is the journal's directory. It must be on the same file system as the data directory. */
  constructor(directory: string, faults: string) {
    this.#directory = directory;
    this.#journal = join(faults, 'journal');
    this.#kept = join(faults, 'kept');
    this.#begin();
  }

  /**
   * Simulates a power cut after the process has exited. It discards a random suffix of the unsynced directory changes
   * and a random suffix of each file's unsynced bytes.
   */
  cutPower(random: () => number): Loss {
    const { changes, synced, overwritten } = this.#replay();
    // File systems persist directory changes in order.
    const lost = changes.slice(Math.floor(random() * (changes.length + 1)));
    for (const { undo } of lost.toReversed()) undo();
    let lostBytes = 0;
    for (const [path, { ino, size }] of filesIn(this.#directory)) {
      const inode = String(ino);
      if (overwritten.has(inode))
        throw new Error(`${path} was written over without an fsync, so its contents after a power cut are unknown`);
      const durable = Math.min(size, synced.get(inode) ?? size);
      const left = durable + Math.floor(random() * (size - durable + 1));
      if (left === size) continue;
      truncateSync(path, left);
      lostBytes += size - left;
    }
    this.#begin();
    return { names: lost.length, bytes: lostBytes };
  }

  /** Starts a new journal, treating all existing data as durable. */
  #begin(): void {
    rmSync(this.#kept, { recursive: true, force: true });
    mkdirSync(this.#kept, { recursive: true });
    writeFileSync(this.#journal, '');
    this.#sizes = new Map([...filesIn(this.#directory)].map(([, { ino, size }]) => [String(ino), size]));
  }

  #replay() {
    const synced = new Map(this.#sizes);
    const overwritten = new Set<string>();
    let changes: NameChange[] = [];
    for (const line of readFileSync(this.#journal, 'utf8').split('\n')) {
      const [what, id = '', second = '', from = '', to = ''] = line.split('\t');
      if (what === 'sync') {
        synced.set(id, Number(second));
        overwritten.delete(id);
      }
      if (what === 'over') overwritten.add(id);
      if (what === 'folder') changes = changes.filter(({ folder: directory }) => directory !== id);
      if (what === 'create') {
        synced.set(second, 0);
        changes.push({ folder: id, undo: () => rmSync(from, { recursive: true, force: true }) });
      }
      if (what === 'rename') changes.push({ folder: id, undo: () => this.#undoRename(from, to, `${id}.${second}`) });
      if (what === 'remove') changes.push({ folder: id, undo: () => this.#restore(`${id}.${second}`, from) });
    }
    return { changes, synced, overwritten };
  }

  #undoRename(from: string, to: string, kept: string): void {
    if (existsSync(to)) renameSync(to, from);
    this.#restore(kept, to);
  }

  #restore(kept: string, path: string): void {
    const file = join(this.#kept, kept);
    // The removal of a directory is never undone, so its files are not restored either.
    if (existsSync(file) && !existsSync(path) && existsSync(dirname(path))) linkSync(file, path);
  }
}

function* filesIn(directory: string, isTop = true): Generator<readonly [path: string, stats: Stats]> {
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) yield* filesIn(path, false);
    else if (entry.isFile() && !(isTop && notData.has(entry.name))) yield [path, lstatSync(path)];
  }
}
