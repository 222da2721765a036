// SPDX-License-Identifier: Apache-2.0

import type { ReplicaId } from '@shortlink/common/ids.ts';
import { MemoryStorage } from '../log/memory-storage.ts';
import { decodeConfChangeEntry } from '../model/conf-change-codec.ts';
import { noLimit } from '../model/types.ts';
import type { ConfState, Entry, Message, ReadState } from '../model/types.ts';
import { RawNode } from '../raw-node.ts';
import type { RaftConfig } from '../state/config.ts';

/** A deterministic Raft configuration for tests. It sets no size limits and omits `id` and `storage`. */
export const testConfig: Omit<RaftConfig, 'id' | 'storage'> = {
  electionTicks: 10,
  heartbeatTicks: 1,
  maxSizePerMsgBytes: noLimit,
  maxInflightMsgs: 256,
  random: () => 0,
};

export function votersOnly(voters: readonly ReplicaId[]): ConfState {
  return { voters, learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
}

/** Creates replica storage with the given group membership and an empty log. */
export function emptyStorage(confState: ConfState): MemoryStorage {
  const storage = new MemoryStorage();
  storage.applySnapshot({ metadata: { confState, index: 0, term: 0 }, data: new Uint8Array(0) });
  return storage;
}

export function bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

/** Runs a replica with synchronous storage writes and records the results that a driver would see. */
export class Member {
  readonly id: ReplicaId;
  readonly storage: MemoryStorage;
  node: RawNode;
  readonly applied: Entry[] = [];
  readonly readStates: ReadState[] = [];
  readonly #config: Omit<RaftConfig, 'id' | 'storage'>;

  constructor(id: ReplicaId, storage: MemoryStorage, config: Partial<RaftConfig> = {}) {
    this.id = id;
    this.storage = storage;
    this.#config = { ...testConfig, ...config };
    this.node = new RawNode({ ...this.#config, id, storage });
  }

  /** Restarts the replica from its storage. */
  restart(): void {
    const applied = this.applied.at(-1)?.index ?? 0;
    this.node = new RawNode({ ...this.#config, id: this.id, storage: this.storage, applied });
  }

  /** Processes all pending Readys and returns their messages. */
  drain(): readonly Message[] {
    const messages: Message[] = [];
    while (this.node.hasReady()) {
      const ready = this.node.ready();
      if (ready.hardState !== undefined) this.storage.setHardState(ready.hardState);
      if (ready.snapshot !== undefined) this.storage.applySnapshot(ready.snapshot);
      this.storage.append(ready.entries);
      messages.push(...ready.messages);
      this.readStates.push(...ready.readStates);
      for (const entry of ready.committedEntries) this.#apply(entry);
      this.node.advance();
    }
    return messages;
  }

  #apply(entry: Entry): void {
    this.applied.push(entry);
    const change = decodeConfChangeEntry(entry);
    if (change !== undefined && change !== 'malformed') this.node.applyConfChange(change);
  }

  appliedTexts(): readonly string[] {
    const texts = this.applied.map((entry) => new TextDecoder().decode(entry.data));
    return texts.filter((text) => text !== '');
  }
}

/** Connects members through a network that drops the messages selected by `lose`. */
export class Network {
  readonly members: ReadonlyMap<ReplicaId, Member>;
  lose: (message: Message) => boolean = () => false;

  constructor(ids: readonly ReplicaId[], config: Partial<RaftConfig> = {}) {
    const confState = votersOnly(ids);
    this.members = new Map(ids.map((id) => [id, new Member(id, emptyStorage(confState), config)]));
  }

  get(id: ReplicaId): Member {
    const member = this.members.get(id);
    if (member === undefined) throw new Error(`no member ${id}`);
    return member;
  }

  /** Drops all messages from and to these members. */
  isolate(...ids: readonly ReplicaId[]): void {
    this.lose = (message) => ids.includes(message.from) || ids.includes(message.to);
  }

  heal(): void {
    this.lose = () => false;
  }

  /** Delivers messages until none are left. */
  settle(): void {
    for (;;) {
      const messages = [...this.members.values()].flatMap((member) => member.drain());
      if (messages.length === 0) return;
      for (const message of messages) {
        if (!this.lose(message)) this.members.get(message.to)?.node.step(message);
      }
    }
  }

  elect(id: ReplicaId): Member {
    const member = this.get(id);
    member.node.campaign();
    this.settle();
    return member;
  }
}
