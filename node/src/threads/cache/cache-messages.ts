// SPDX-License-Identifier: Apache-2.0
// Declares the messages between the main thread and the cache thread.
import type { MessagePort } from 'node:worker_threads';
import type { DrainThreadCommand, DrainReport, RedirectThreadData, ShardThreadData } from '../shared/messages.ts';

export interface CacheThreadData extends ShardThreadData, Pick<RedirectThreadData, 'nodeId' | 'pool'> {
  readonly nodeId: string;
  /**
   * The port through which this thread exchanges messages with the cache threads of other nodes (see `NodeChannel`).
   */
  readonly channel: MessagePort;
  readonly rooms: MessagePort;
  /** The port on which the main thread calls `execute`. */
  readonly calls: MessagePort;
}

export type CacheThreadCommand = DrainThreadCommand | { readonly type: 'handOver'; readonly timeoutMs: number };

export type CacheReport = DrainReport | { readonly type: 'handedOver' };
