// SPDX-License-Identifier: Apache-2.0
// Defines the messages between the threads of a node. The main thread sends commands, and worker threads send reports.
import type { Server, Socket } from 'node:net';
import type { MessagePort } from 'node:worker_threads';
import type { RocksHandle } from '../../adapters/rocksdb/rocks-kv-engine.ts';
import type { Config } from '../../config/options.ts';
import type { Call } from '../../engine/client/calls.ts';
import type { EngineHealth } from '../../engine/contract/engine-api.ts';
import type { ChannelService } from '../../ports/node-channel.ts';
import type { HostTable } from '../../services/links/blocklist/host-table.ts';
import type { MetricsReport } from '../../telemetry/local-metrics.ts';
import type { ConnectionPool } from './connection-budget.ts';

/** The reports that all threads send to the main thread. */
export type CommonReport =
  | { readonly type: 'started' }
  | { readonly type: 'metrics'; readonly metrics: MetricsReport }
  /** The thread has closed all resources and may be terminated. */
  | { readonly type: 'stopped' }
  /** The thread cannot continue, so the process must exit. */
  | { readonly type: 'fatal'; readonly message: string };

/** Accepted by every thread: close all resources, then report `stopped`. */
export interface StopThreadCommand {
  readonly type: 'stop';
}

export type EngineThreadCommand =
  /** Serve another thread's engine requests on this port. */
  | { readonly type: 'serve'; readonly port: MessagePort }
  /** Use this port to query the cold thread for rows in chunks. */
  | { readonly type: 'coldTier'; readonly port: MessagePort }
  /** Pass searches forwarded by other nodes to this port. */
  | { readonly type: 'search'; readonly port: MessagePort }
  /** Use this port to relay packets between `service` and other nodes (see `NodeChannel`). */
  | { readonly type: 'channel'; readonly service: ChannelService; readonly port: MessagePort }
  /** Transfer all leaderships, then report `drained`. */
  | { readonly type: 'drain'; readonly timeoutMs: number };

/** Memory that the engine thread shares with the other threads. */
export interface EngineShares {
  readonly handle: RocksHandle;
  /** The backing memory of `LinkVersions`. */
  readonly linkVersions: Int32Array<SharedArrayBuffer>;
  /** The backing memory of `LeaseBoard`. */
  readonly leases: Int32Array<SharedArrayBuffer>;
  /** The backing memory of `ShardSignal`. */
  readonly pulse: Int32Array<SharedArrayBuffer>;
}

export interface EngineStart {
  readonly nodeId: string;
  readonly shares: EngineShares;
}

export type EngineReport =
  /** RocksDB is open and the peer port is listening. */
  | { readonly type: 'opened'; readonly start: EngineStart }
  | { readonly type: 'health'; readonly health: EngineHealth }
  | { readonly type: 'drained' };

export interface EngineThreadData {
  readonly config: Config;
  /** A native pointer to the main thread's `RocksKeeper`. */
  readonly keeper: bigint;
  /** The process's open file limit. */
  readonly openFiles: number;
}

/** Passed to every thread that reads or writes shards. */
export interface ShardThreadData {
  readonly config: Config;
  readonly shares: EngineShares;
  readonly engine: MessagePort;
  /** Undefined without an object store. */
  readonly coldTier: MessagePort | undefined;
}

export interface RedirectThreadData extends Omit<ShardThreadData, 'config'> {
  readonly nodeId: string;
  /** The backing memory of `SharedReadiness`. */
  readonly readiness: Int32Array<SharedArrayBuffer>;
  /** The memory of the thread's VisitQueue. */
  readonly visits: SharedArrayBuffer;
  /** The version of `links.blocklistFile` with which the thread starts. */
  readonly blocklist?: HostTable | undefined;
  /**
   * The connection limit that redirects share with the `live` and `resp` listeners; undefined if neither is configured.
   */
  readonly pool: ConnectionPool | undefined;
}

/** Passes a version of `links.blocklistFile` to a redirect thread. */
export interface BlocklistCommand {
  readonly type: 'useBlocklist';
  readonly table: HostTable;
}

export interface ClicksThreadData extends ShardThreadData {
  /** The memory of each redirect thread's VisitQueue. */
  readonly visits: readonly SharedArrayBuffer[];
  /** Carries the calls of a `ClickReader`. */
  readonly queries: MessagePort;
}

export interface SearchThreadData extends ShardThreadData {
  readonly queries: MessagePort;
}

export interface LiveThreadData extends ShardThreadData {
  readonly nodeId: string;
  /** The backing memory of `SharedReadiness`. */
  readonly readiness: Int32Array<SharedArrayBuffer>;
  readonly rooms: MessagePort;
  readonly pool: ConnectionPool;
}

/** A listening socket of the live thread, and the unread connections that the main thread has accepted on it. */
export interface LivePort {
  readonly isTls: boolean;
  readonly server: Server;
  readonly accepted: Socket[];
}

export type LiveThreadCommand = DrainThreadCommand | { readonly type: 'serve'; readonly ports: readonly LivePort[] };

/** Passed to both the chunk thread and the cold thread. */
export interface ChunkThreadData {
  readonly config: Config;
  readonly handle: RocksHandle;
  readonly nodeId: string;
  readonly engine: MessagePort;
  /**
   * Connects the two threads. The cold thread receives `CopyNotice` messages, and the chunk thread receives
   * `CorruptCopy` messages.
   */
  readonly copies: MessagePort;
}

/** Passed to the chunk thread. */
export interface ChunkBuilderData extends ChunkThreadData {
  /** A channel to the cold thread, for reading rows from chunks. */
  readonly coldTier: MessagePort;
}

export interface CopyNotice {
  /** `copied`: a new, fully verified copy is on this disk. `dropped`: the copy was removed. */
  readonly type: 'copied' | 'dropped';
  /** The chunk's object name. */
  readonly name: string;
}

/** A read found a corrupt copy, on this node or on another one. */
export interface CorruptCopy {
  /** The chunk's object name. */
  readonly name: string;
}

/** Serve another thread's maintenance requests (garbage collection and scrub) or backup requests on this port. */
export type ChunkThreadCommand =
  | { readonly type: 'maintenance' | 'backups'; readonly port: MessagePort }
  /** Wait for the final checkpoints, and report `checkpointed`. */
  | { readonly type: 'checkpoint'; readonly timeoutMs: number };

/** Serve another thread's chunk reads on this port. */
export interface ColdThreadCommand {
  readonly type: 'serve';
  readonly port: MessagePort;
  /** The queries that the main thread has already taken from the port. */
  readonly received: readonly Call[];
}

/**
 * A warning for operators about a problem that does not stop the node from serving. The warning appears in `/readyz`.
 */
export type ChunkReport =
  | { readonly type: 'notice'; readonly message: string | undefined }
  | { readonly type: 'checkpointed'; readonly failure: string | undefined }
  /** Sent once, when the cluster has a chunk. */
  | { readonly type: 'hasChunks' };

/** Stop accepting connections, and report `drained` when the last one has closed. */
export interface DrainThreadCommand {
  readonly type: 'drain';
}

/** The node is shutting down. From now on, commit counts immediately, because the node's peers may also stop soon. */
export interface ClicksThreadCommand {
  readonly type: 'beginShutdown';
}

export interface DrainReport {
  readonly type: 'drained';
}

/** The cold thread has loaded the large filters and indexes of this node's replicas. */
export interface ColdReport {
  readonly type: 'preloaded';
}
