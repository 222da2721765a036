// SPDX-License-Identifier: Apache-2.0

/** Receives what the engine reports for metrics and logs. It has no influence on the engine. */
export interface EngineObserver {
  /** Runs `work` and measures its duration. `fsync` is the durable write of a turn. */
  time<T>(what: 'fsync' | 'apply', work: () => T): T;
  turnTook(durationMs: number): void;
  /** A turn wrote this many log entries, over all groups. */
  persisted(entries: number, bytes: number): void;
  /** A leader proposed an entry with this many mutations; each link of a batch counts. */
  proposed(mutations: number): void;
  count(what: EngineEvent, times?: number): void;
  log(level: 'info' | 'warn' | 'error', message: string, fields?: Readonly<Record<string, unknown>>): void;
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
  | 'connectionDropped'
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
