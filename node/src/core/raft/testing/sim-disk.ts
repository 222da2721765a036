// SPDX-License-Identifier: Apache-2.0

import { MemoryStorage } from '../log/memory-storage.ts';
import type { Compacted, InitialState, SnapshotTemporarilyUnavailable, Storage, Unavailable } from '../log/storage.ts';
import type { ConfState, Entry, HardState, LogIndex, Message, Snapshot, Term } from '../model/types.ts';
import { hardStateInAppend } from '../state/storage-messages.ts';
import { LogMirror, emptyChain } from './chains.ts';
import type { Chain, Chains } from './chains.ts';

/**
 * The replicated state. In this simulation, it consists of the applied prefix of the log and the group configuration at
 * that point.
 */
export interface MachineState {
  readonly applied: LogIndex;
  readonly term: Term;
  readonly chain: Chain;
  readonly confState: ConfState;
}

export function encodeMachine(state: MachineState): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(state));
}

export function decodeMachine(data: Uint8Array): MachineState {
  return JSON.parse(new TextDecoder().decode(data)) as MachineState;
}

/** Modifies a write before it reaches the disk. Tests use this to simulate a disk that loses data. */
export type TamperWrite = (write: Message) => Message;

/** Holds the state that survives a crash: log, hard state, and the state machine as of some applied index. */
export class SimDisk implements Storage {
  readonly log = new MemoryStorage();
  mirror: LogMirror;
  checkpoint: MachineState;
  /**
   * The applied state in memory, which is the source of snapshots for followers. A restart resets it to the checkpoint.
   */
  machine: MachineState;
  hardState: HardState | undefined = undefined;
  readonly #initial: ConfState;
  readonly #writes: Message[] = [];

  /**
   * As in the engine, the initial members of a group start after a virtual first entry. All other replicas start with
   * an empty log.
   */
  constructor(confState: ConfState) {
    const founder = confState.voters.length > 0;
    const start = founder ? { applied: 1, term: 1 } : { applied: 0, term: 0 };
    this.#initial = confState;
    this.checkpoint = { ...start, chain: emptyChain, confState };
    this.machine = this.checkpoint;
    this.mirror = new LogMirror(start.applied, start.term, emptyChain);
    if (!founder) return;
    const metadata = { confState, index: start.applied, term: start.term };
    this.log.applySnapshot({ metadata, data: encodeMachine(this.checkpoint) });
    this.hardState = { term: start.term, vote: 0, commit: start.applied };
  }

  initialState(): InitialState {
    return { hardState: this.hardState, confState: this.checkpoint.confState };
  }

  entries(lo: LogIndex, hi: LogIndex, maxBytes: number): readonly Entry[] | Compacted | Unavailable {
    return this.log.entries(lo, hi, maxBytes);
  }

  term(index: LogIndex): Term | Compacted | Unavailable {
    return this.log.term(index);
  }

  firstIndex(): LogIndex {
    return this.log.firstIndex();
  }

  lastIndex(): LogIndex {
    return this.log.lastIndex();
  }

  snapshot(): Snapshot | SnapshotTemporarilyUnavailable {
    const { applied: index, term, confState } = this.machine;
    if (index === 0) return 'snapshotTemporarilyUnavailable';
    return { metadata: { confState, index, term }, data: encodeMachine(this.machine) };
  }

  /** Performs one MsgStorageAppend atomically. */
  write(message: Message, chains: Chains): void {
    this.#writes.push(message);
    const { snapshot } = message;
    if (snapshot !== undefined) {
      this.log.applySnapshot(snapshot);
      this.checkpoint = decodeMachine(snapshot.data);
      const { index, term } = snapshot.metadata;
      this.mirror = new LogMirror(index, term, this.checkpoint.chain);
      if (index > this.machine.applied) this.machine = this.checkpoint;
    }
    this.log.append(message.entries);
    for (const entry of message.entries) this.mirror.put(entry, chains);
    this.hardState = hardStateInAppend(message) ?? this.hardState;
  }

  /**
   * Returns a copy of this disk without its last `count` writes, as if they had never been flushed. The state machine
   * is reset.
   */
  withoutLast(count: number, chains: Chains): SimDisk {
    const disk = new SimDisk(this.#initial);
    for (const message of this.#writes.slice(0, Math.max(0, this.#writes.length - count))) disk.write(message, chains);
    return disk;
  }

  /**
   * Saves the applied state as the checkpoint. Does nothing if the applied index is ahead of the durable commit index,
   * because a restart resumes from the durable commit index.
   */
  save(): void {
    const { applied } = this.machine;
    if (applied > this.checkpoint.applied && applied <= (this.hardState?.commit ?? 0)) this.checkpoint = this.machine;
  }

  /** Deletes the entries that the checkpoint covers, except for the last `keep` ones. */
  compact(keep: number): void {
    const index = this.checkpoint.applied - keep;
    if (index >= this.log.firstIndex()) this.log.compact(index);
  }
}
