// SPDX-License-Identifier: Apache-2.0
import { channel as channelNamed, subscribe, unsubscribe } from 'node:diagnostics_channel';
import { Socket } from 'node:net';
import { defined } from '@shortlink/common/assert.ts';
import type { PeersObserver } from '../../adapters/peers/peers-observer.ts';
import { RejectionLog } from '../../adapters/peers/rejection-log.ts';
import type { Clock } from '../../ports/clock.ts';
import type { RequestMemory } from '../../servers/shared/request-memory.ts';
import { StreamPacer } from '../../servers/shared/stream-pacer.ts';
import { noteConnection } from '../memory/process-usage.ts';

/** A connection limit shared by several threads. */
export interface ConnectionPool {
  readonly max: number;
  /** The number of open connections, in shared memory. */
  readonly open: Int32Array<SharedArrayBuffer>;
}

export function newConnectionPool(max: number): ConnectionPool {
  return { max, open: new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)) };
}

const shortOfMemoryMax = 1000;

export interface ConnectionLimit {
  readonly max: number;
  readonly pool?: ConnectionPool | undefined;
  /** Connections to this port are neither counted nor closed. */
  readonly exemptPort?: number | undefined;
  /** While the process is short of memory, the limit falls to `shortOfMemoryMax`. */
  readonly memory?: { readonly isShort: boolean } | undefined;
  /** Called for each rejected connection, with the total number rejected so far and the client's address. */
  readonly onRejected: (rejected: number, caller: string) => void;
}

/**
 * Limits the total number of connections that this thread's servers accept. This reserves file descriptors for RocksDB,
 * because the node must exit if RocksDB cannot open a file.
 * @returns a function that removes the limit
 */
export function limitConnections({ max, pool, exemptPort, memory, onRejected }: ConnectionLimit): () => void {
  let open = 0;
  let rejected = 0;
  const onConnection = (message: unknown): void => {
    const socket = socketOf(message);
    // Reading `localPort` costs a system call, so it is read only if a port is exempt.
    if (socket === undefined || (exemptPort !== undefined && socket.localPort === exemptPort)) return;
    const lacksMemory = open >= shortOfMemoryMax && memory?.isShort === true;
    if (open >= max || lacksMemory || (pool !== undefined && Atomics.load(pool.open, 0) >= pool.max)) {
      const caller = socket.remoteAddress ?? 'unknown';
      socket.destroy();
      onRejected(++rejected, caller);
      return;
    }
    open++;
    noteConnection(1n);
    if (pool !== undefined) Atomics.add(pool.open, 0, 1);
    socket.once('close', () => {
      open--;
      noteConnection(-1n);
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
export function limitPeerConnections(max: number, observer: PeersObserver, clock: Clock): () => void {
  const rejections = new RejectionLog(clock);
  const message = 'peer connection limit reached; dropping new connections';
  const onRejected = (_: number, peer: string): void => {
    observer.count('connectionDropped');
    if (rejections.isDue(peer, message)) observer.log('warn', message, { peer, max });
  };
  return limitConnections({ max, onRejected });
}

/** Counts the peer port's connections against the memory, and paces their streams. @returns a function that stops it */
export function limitPeerMemory(memory: RequestMemory, observer: PeersObserver): () => void {
  const pacer = new StreamPacer(memory);
  const onConnection = (message: unknown): void => {
    const socket = defined(socketOf(message), 'a socket');
    if (socket.destroyed) return;
    if (memory.admitHttp2(socket)) pacer.add(socket);
    else observer.count('connectionDropped');
  };
  subscribe(channel, onConnection);
  return () => {
    unsubscribe(channel, onConnection);
    pacer.stop();
  };
}

/** The Node.js diagnostics channel that reports every connection accepted by this thread's servers. */
const channel = 'net.server.socket';

function socketOf(message: unknown): Socket | undefined {
  const hasSocket = typeof message === 'object' && message !== null && 'socket' in message;
  return hasSocket && message.socket instanceof Socket ? message.socket : undefined;
}
