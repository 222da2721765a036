// SPDX-License-Identifier: Apache-2.0
// Reads the commands of applied log entries on any thread that shares the store.
import { defined } from '@shortlink/common/assert.ts';
import type { Entry } from '../../core/raft/model/types.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import { decodeEntry } from '../../core/statemachine/entry-codec.ts';
import type { KvReader } from '../../ports/kv-engine.ts';
import { entryIndexOf, entryRange, truncationKey } from './engine-keys.ts';
import type { ReplicaKey } from './engine-keys.ts';
import { decodeLogEntry, decodeTruncation } from './log-codec.ts';

const pageEntries = 128;
const pageBytes = 4 * 1024 * 1024;

export interface AppliedCommands {
  /** One list for each entry. */
  readonly commands: readonly (readonly Command[])[];
  /** The number of log bytes read. */
  readonly bytes: number;
}

/**
 * Returns the commands of the first page of entries in [from, to]. All entries in that range must already have been
 * applied. Returns undefined if the entries were compacted.
 */
export function appliedCommands(
  reader: KvReader,
  replica: ReplicaKey,
  from: number,
  to: number,
): AppliedCommands | undefined {
  const page = appliedEntries(reader, replica, from, to);
  return page && { commands: [...commandsOf(page.entries)], bytes: page.bytes };
}

/** Like `appliedCommands`, but returns the entries without decoding their commands. */
export function appliedEntries(
  reader: KvReader,
  replica: ReplicaKey,
  from: number,
  to: number,
): { readonly entries: readonly Entry[]; readonly bytes: number } | undefined {
  const rows = reader.scan('raft', entryRange(replica, from, to + 1), { limit: pageEntries, maxBytes: pageBytes });
  if (rows.length === 0 || entryIndexOf(defined(rows[0], 'first entry').key) !== from) return undefined;
  // Check whether a snapshot replaced the log during the read. The entries of the old log stay on disk briefly, and
  // some of them were never applied.
  const truncation = reader.get('raft', truncationKey(replica));
  if (truncation !== undefined && decodeTruncation(truncation).index >= from) return undefined;
  return {
    entries: rows.map(({ value }, i) => decodeLogEntry(from + i, value)),
    bytes: rows.reduce((sum, { value }) => sum + value.length, 0),
  };
}

/** Yields one list of commands for each entry, and decodes it only on demand. */
export function* commandsOf(entries: readonly Entry[]): Generator<readonly Command[]> {
  for (const { type, data } of entries) yield type === 'normal' && data.length > 0 ? decodeEntry(data).commands : [];
}
