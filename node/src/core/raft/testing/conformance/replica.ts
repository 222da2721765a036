// SPDX-License-Identifier: Apache-2.0

import { MemoryStorage } from '../../log/memory-storage.ts';
import { decodeConfChangeEntry } from '../../model/conf-change-codec.ts';
import type { ConfState, Entry, HardState, Message, Snapshot } from '../../model/types.ts';
import { RawNode } from '../../raw-node.ts';
import type { RaftConfig } from '../../state/config.ts';
import { ScriptError } from './script.ts';

/** A storage whose snapshot always has the newest state instead of the state at the last compaction. */
class ReplicaStorage extends MemoryStorage {
  readonly #latest: () => Snapshot;

  constructor(latest: () => Snapshot) {
    super();
    this.#latest = latest;
  }

  override snapshot(): Snapshot {
    return this.#latest();
  }
}

export type ReplicaOptions = Omit<RaftConfig, 'storage' | 'random'>;

/**
 * Runs one replica of a conformance script: the core, its storage, and a state machine that concatenates the data of
 * all entries.
 */
export class Replica {
  readonly id: number;
  readonly options: ReplicaOptions;
  readonly storage: MemoryStorage;
  readonly node: RawNode;
  readonly appendWork: Message[] = [];
  readonly applyWork: Message[] = [];
  #state: Snapshot;

  /** Initializes the storage from the snapshot `initial`. If `bootstrapped` is false, the storage starts empty. */
  constructor(options: ReplicaOptions, initial: Snapshot, bootstrapped: boolean) {
    this.id = options.id;
    this.options = options;
    this.#state = initial;
    this.storage = new ReplicaStorage(() => this.#state);
    if (bootstrapped && this.storage.applySnapshot(initial) !== 'ok') throw new ScriptError('snapshot refused');
    // A constant `random` is sufficient, because scripts that depend on the election timeout set the timeout
    // explicitly.
    this.node = new RawNode({ ...options, storage: this.storage, random: () => 0 });
  }

  get isAsync(): boolean {
    return this.options.asyncStorageWrites === true;
  }

  append(hardState: HardState | undefined, entries: readonly Entry[], snapshot: Snapshot | undefined): void {
    if (hardState !== undefined) this.storage.setHardState(hardState);
    if (snapshot === undefined) {
      this.storage.append(entries);
      return;
    }
    if (entries.length > 0) throw new ScriptError("can't apply snapshot and entries at the same time");
    if (this.storage.applySnapshot(snapshot) !== 'ok') {
      throw new ScriptError('requested index is older than the existing snapshot');
    }
  }

  apply(entries: readonly Entry[]): void {
    for (const entry of entries) this.#applyEntry(entry);
  }

  #applyEntry(entry: Entry): void {
    let update = entry.data;
    let confState: ConfState = this.#state.metadata.confState;
    const change = decodeConfChangeEntry(entry);
    if (change === 'malformed') throw new ScriptError(`entry ${entry.index} holds a malformed configuration change`);
    if (change !== undefined) {
      update = change.context;
      confState = this.node.applyConfChange(change);
    }
    const data = Uint8Array.of(...this.#state.data, ...update);
    this.#state = { metadata: { confState, index: entry.index, term: entry.term }, data };
  }
}
