// SPDX-License-Identifier: Apache-2.0

import type { ReplicaId } from '@shortlink/common/ids.ts';
import { decodeConfChangeEntry } from '../model/conf-change-codec.ts';
import { newMessage } from '../model/message.ts';
import { localAppendThread, localApplyThread } from '../model/types.ts';
import type { ConfState, Entry, LogIndex, Message, Ready } from '../model/types.ts';
import { RawNode } from '../raw-node.ts';
import type { RaftConfig } from '../state/config.ts';
import { LogMirror } from './chains.ts';
import type { SafetyChecker } from './safety-checker.ts';
import { decodeMachine, SimDisk } from './sim-disk.ts';
import type { MachineState, TamperWrite } from './sim-disk.ts';

/** Deliberate faults, used to show that the checker detects violations. */
export interface Faults {
  /** Acknowledges writes before they are durable, so that a crash loses this many of the latest writes. */
  readonly writesLostByCrash?: number | undefined;
  readonly tamperWrite?: TamperWrite | undefined;
  readonly tamperSend?: ((message: Message) => Message) | undefined;
  /** Makes the replica restart with an empty disk but keep its ID. */
  readonly wipeOnRestart?: boolean | undefined;
}

export interface SimNodeOptions {
  readonly id: ReplicaId;
  readonly confState: ConfState;
  readonly config: Omit<RaftConfig, 'id' | 'storage'>;
  readonly checker: SafetyChecker;
  readonly faults: Faults;
  readonly send: (message: Message) => void;
}

/**
 * Runs a replica with its disk, its two storage threads and its state machine. The replica is down while `raw` is
 * undefined.
 */
export class SimNode {
  readonly id: ReplicaId;
  disk: SimDisk;
  raw: RawNode | undefined;
  /**
   * The MsgStorageAppend messages that the append thread has not processed yet. `applies` is the same queue for the
   * apply thread.
   */
  appends: Message[] = [];
  applies: Message[] = [];
  /** The replica's in-memory log, reconstructed from its Readys. */
  mirror: LogMirror;
  /**
   * The index of the last snapshot that the Raft core has accepted. Configuration changes up to this index must not be
   * applied again.
   */
  #restoredTo: LogIndex = 0;
  readonly #options: SimNodeOptions;

  constructor(options: SimNodeOptions) {
    this.id = options.id;
    this.#options = options;
    this.disk = new SimDisk(options.confState);
    this.mirror = this.disk.mirror.copy();
    this.start();
  }

  get machine(): MachineState {
    return this.disk.machine;
  }

  get leads(): boolean {
    return this.raw?.basicStatus().role === 'leader';
  }

  start(): void {
    if (this.raw !== undefined) return;
    const { config, faults } = this.#options;
    if (faults.wipeOnRestart === true && this.disk.hardState !== undefined && this.disk.hardState.commit > 1) {
      this.disk = new SimDisk(this.#options.confState);
    }
    this.disk.machine = this.disk.checkpoint;
    this.mirror = this.disk.mirror.copy();
    this.#restoredTo = 0;
    this.#guard(() => {
      this.raw = new RawNode({ ...config, id: this.id, storage: this.disk, applied: this.machine.applied });
    });
    this.pump();
  }

  /** Crashes the replica. The first `survivors` pending writes still reach the disk, but are not acknowledged. */
  crash(survivors: number): void {
    if (this.raw === undefined) return;
    const { checker, faults } = this.#options;
    for (const message of this.appends.slice(0, survivors)) this.#write(message);
    if (faults.writesLostByCrash !== undefined) {
      this.disk = this.disk.withoutLast(faults.writesLostByCrash, checker.chains);
    }
    this.raw = undefined;
    this.appends = [];
    this.applies = [];
    checker.restarted(this.id);
  }

  /** Passes one input to the replica and handles all resulting Readys. */
  input(run: (raw: RawNode) => void): void {
    const { raw } = this;
    if (raw === undefined) return;
    this.#guard(() => run(raw));
    this.pump();
  }

  pump(): void {
    const { raw } = this;
    if (raw === undefined) return;
    this.#guard(() => {
      while (raw.hasReady()) {
        const ready = raw.ready();
        if (this.#options.config.asyncStorageWrites === true) this.#handleReady(raw, ready);
        else this.#handleReadySync(raw, ready);
      }
      this.#options.checker.observe({ id: this.id, status: raw.basicStatus(), log: this.mirror });
    });
  }

  /** Completes the append thread's oldest pending message. */
  completeAppend(): void {
    const message = this.appends.shift();
    if (message === undefined) return;
    this.#write(message);
    this.#respond(message);
  }

  /** Completes the apply thread's oldest pending message, skipping entries that a snapshot already covers. */
  completeApply(): void {
    const message = this.applies.shift();
    if (message === undefined) return;
    for (const entry of message.entries) this.#apply(entry);
    this.disk.save();
    this.#respond(message);
  }

  #handleReady(raw: RawNode, ready: Ready): void {
    this.#reportToChecker(raw, ready);
    for (const message of ready.messages) {
      if (message.to === localApplyThread) this.applies.push(message);
      else if (message.to !== localAppendThread) this.#send(message);
      else this.appends.push(message);
    }
  }

  /** Does all work of a Ready at once, like a driver without storage threads. */
  #handleReadySync(raw: RawNode, ready: Ready): void {
    this.#reportToChecker(raw, ready);
    const write = newMessage('MsgStorageAppend', localAppendThread);
    this.#write({ ...write, ...ready.hardState, entries: ready.entries, snapshot: ready.snapshot });
    for (const message of ready.messages) this.#send(message);
    for (const entry of ready.committedEntries) this.#apply(entry);
    this.disk.save();
    raw.advance();
  }

  /** Reports the log entries and reads of a Ready to the checker. */
  #reportToChecker(raw: RawNode, ready: Ready): void {
    const { checker } = this.#options;
    for (const read of ready.readStates) checker.readServed(this.id, read);
    if (ready.snapshot !== undefined) {
      const { index, term } = ready.snapshot.metadata;
      this.#restoredTo = index;
      this.mirror = new LogMirror(index, term, decodeMachine(ready.snapshot.data).chain);
    }
    checker.append(this.id, raw.basicStatus(), this.mirror, ready.entries);
    checker.observe({ id: this.id, status: raw.basicStatus(), log: this.mirror });
  }

  #send(message: Message): void {
    this.#options.send(this.#options.faults.tamperSend?.(message) ?? message);
  }

  #write(message: Message): void {
    const { checker, faults } = this.#options;
    this.disk.write(faults.tamperWrite?.(message) ?? message, checker.chains);
  }

  #apply(entry: Entry): void {
    const { checker } = this.#options;
    if (entry.index <= this.machine.applied) return;
    const chain = checker.chains.extend(this.machine.chain, entry);
    checker.applied(this.id, entry.index, chain);
    const change = decodeConfChangeEntry(entry);
    let { confState } = this.machine;
    if (change !== undefined && change !== 'malformed' && entry.index > this.#restoredTo) {
      this.#guard(() => {
        confState = this.raw?.applyConfChange(change) ?? confState;
      });
    }
    this.disk.machine = { applied: entry.index, term: entry.term, chain, confState };
  }

  #respond(message: Message): void {
    for (const response of message.responses ?? []) {
      if (response.to === this.id) this.input((raw) => raw.step(response));
      else this.#send(response);
    }
  }

  /**
   * Runs `run`. If it throws because an invariant is broken, the replica crashes, as a real process would, and the
   * checker records a violation.
   */
  #guard(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.#options.checker.report(`replica ${this.id} died: ${String(error)}`);
      this.raw = undefined;
      this.appends = [];
      this.applies = [];
    }
  }
}
