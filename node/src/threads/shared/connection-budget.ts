// SPDX-License-Identifier: Apache-2.0
import { channel as channelNamed, subscribe, unsubscribe } from 'node:diagnostics_channel';
import { Socket } from 'node:net';
import { defined } from '@shortlink/common/assert.ts';
import type { PeersObserver } from '../../adapters/peers/peers-observer.ts';
import { RejectionLog } from '../../adapters/peers/rejection-log.ts';
import type { Clock } from '../../ports/clock.ts';
import { Http2Limits } from '../../servers/memory/http2-limits.ts';
import type { RequestMemory } from '../../servers/memory/request-memory.ts';
import type { DropReason, OnDropped } from '../../telemetry/overload-metrics.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';

/** A connection limit shared by several threads. */
export interface ConnectionPool {
  readonly max: number;
  /** The number of open connections, in shared memory. */
  readonly open: Int32Array<SharedArrayBuffer>;
}

export function newConnectionPool(max: number): ConnectionPool {
  return { max, open: new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)) };
}

/** Each of these counts the connections that a port has no capacity for, without their reason. */
const portCounters = {
  main: 'shortlink_node_api_connections_dropped_total',
  redirect: 'shortlink_node_redirect_connections_dropped_total',
  live: 'shortlink_node_live_connections_dropped_total',
  cache: 'shortlink_node_resp_connections_dropped_total',
  engine: 'shortlink_node_peer_connections_dropped_total',
} as const;
const dropLogIntervalMs = 60_000;

/** Counts a thread's dropped connections, and logs each reason that concerns the node's capacity once a minute. */
export function reportDrops(
  thread: keyof typeof portCounters,
  {
    metrics,
    logger,
  }: { readonly metrics: MetricsSink; readonly logger: { warn(fields: object, message: string): void } },
): OnDropped {
  const loggedAtMs = new Map<DropReason, number>();
  return (reason) => {
    metrics.add('shortlink_node_connections_dropped_total', 1, { thread, reason });
    if (reason === 'limit' || reason === 'memory') metrics.add(portCounters[thread], 1);
    if (reason === 'timeout' || reason === 'malformed') return;
    if (performance.now() - (loggedAtMs.get(reason) ?? -Infinity) < dropLogIntervalMs) return;
    loggedAtMs.set(reason, performance.now());
    logger.warn(
      { reason },
      reason === 'limit'
        ? 'connection limit reached; dropping new connections'
        : 'dropping connections to limit their memory',
    );
  };
}

const shortOfMemoryMax = 1000;

export interface ConnectionLimit {
  readonly max: number;
  readonly pool?: ConnectionPool | undefined;
  /** Connections to this port are neither counted nor closed. */
  readonly exemptPort?: number | undefined;
  /** While the process is short of memory, the limit falls to `shortOfMemoryMax`. */
  readonly memory?: { readonly isShort: boolean } | undefined;
  /** Called for each rejected connection, with the reason and the client's address. */
  readonly onDropped: (reason: DropReason, caller: string) => void;
}

/**
 * Limits the total number of connections that this thread's servers accept. This reserves file descriptors for RocksDB,
 * because the node must exit if RocksDB cannot open a file.
 * @returns a function that removes the limit
 */
export function limitConnections({ max, pool, exemptPort, memory, onDropped }: ConnectionLimit): () => void {
  let open = 0;
  const onConnection = (message: unknown): void => {
    const socket = socketOf(message);
    // Reading `localPort` costs a system call, so it is read only if a port is exempt.
    if (socket === undefined || (exemptPort !== undefined && socket.localPort === exemptPort)) return;
    const lacksMemory = open >= shortOfMemoryMax && memory?.isShort === true;
    if (open >= max || lacksMemory || (pool !== undefined && Atomics.load(pool.open, 0) >= pool.max)) {
      const caller = socket.remoteAddress ?? 'unknown';
      socket.destroy();
      onDropped(lacksMemory ? 'memory' : 'limit', caller);
      return;
    }
    open++;
    if (pool !== undefined) Atomics.add(pool.open, 0, 1);
    socket.once('close', () => {
      open--;
      if (pool !== undefined) Atomics.sub(pool.open, 0, 1);
    });
  };
  subscribe(channel, onConnection);
  return () => void unsubscribe(channel, onConnection);
}

/** Applies this thread's limit to a connection that another thread has accepted. */
export function countConnection(socket: Socket): void {
  channelNamed(channel).publish({ socket });
}

/** Limits the connections on the peer port. Only a few connections are needed per node in the cluster. */
export function limitPeerConnections(
  max: number,
  observer: PeersObserver,
  clock: Clock,
  onDropped: OnDropped,
): () => void {
  const rejections = new RejectionLog(clock);
  const message = 'peer connection limit reached; dropping new connections';
  const onRejected = (reason: DropReason, peer: string): void => {
    onDropped(reason);
    if (rejections.isDue(peer, message)) observer.log('warn', message, { peer, max });
  };
  return limitConnections({ max, onDropped: onRejected });
}

/** Limits the peer port's connections and streams by the spare memory. @returns a function that stops it */
export function limitPeerMemory(memory: RequestMemory, onDropped: OnDropped): () => void {
  const limits = new Http2Limits(memory, onDropped);
  const onConnection = (message: unknown): void => {
    const socket = defined(socketOf(message), 'a socket');
    if (!socket.destroyed) limits.admit(socket);
  };
  subscribe(channel, onConnection);
  return () => {
    unsubscribe(channel, onConnection);
    limits.stop();
  };
}

/** The Node.js diagnostics channel that reports every connection accepted by this thread's servers. */
const channel = 'net.server.socket';

function socketOf(message: unknown): Socket | undefined {
  const hasSocket = typeof message === 'object' && message !== null && 'socket' in message;
  return hasSocket && message.socket instanceof Socket ? message.socket : undefined;
}
