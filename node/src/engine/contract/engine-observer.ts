// SPDX-License-Identifier: Apache-2.0

/** Receives the engine's metrics and log messages. It never affects the engine's behaviour. */
export interface EngineObserver {
  /** Runs `work` and measures its duration. `fsync` is a turn's durable write. */
  time<T>(what: 'fsync' | 'apply', work: () => T): T;
  turnTook(durationMs: number): void;
  /** A turn wrote this many log entries, across all groups. */
  persisted(entries: number, bytes: number): void;
  /** A leader proposed an entry with this many mutations. Each link in a batch counts as one. */
  proposed(mutations: number): void;
  count(what: EngineEvent, times?: number): void;
  /** The field `peer` is the ID of the node that the message is about. The log adds that node's name. */
  log(level: 'debug' | 'info' | 'warn' | 'error', message: string, fields?: Readonly<Record<string, unknown>>): void;
}

export type EngineEvent =
  | 'stateHashMismatch'
  | 'snapshotSent'
  | 'snapshotSendFailed'
  | 'snapshotReceived'
  | 'snapshotByteReceived'
  | 'snapshotReceiveFailed'
  | 'messageSent'
  | 'messageReceived'
  | 'frameDropped'
  | 'streamRefused'
  | 'heartbeatSent'
  | 'writeCommitted'
  | 'writeUnavailable'
  | 'writeOverloaded'
  | 'writeTimeout'
  | 'writeRefused'
  | 'messageWithoutDisk'
  | 'messageWithoutHotTier'
  | 'countWithoutDisk'
  | 'countWithoutHotTier'
  | 'rowWithoutDisk'
  | 'rowWithoutHotTier'
  | 'readConfirmed'
  | 'readFailed'
  | 'forwardOk'
  | 'forwardUnavailable'
  | 'forwardOverloaded'
  | 'forwardTimeout'
  | 'forwardRefused';

/** For tests and the simulator. */
export const silentObserver: EngineObserver = {
  time: (_what, work) => work(),
  turnTook: () => {},
  persisted: () => {},
  proposed: () => {},
  count: () => {},
  log: () => {},
};
