// SPDX-License-Identifier: Apache-2.0
// Implements graceful shutdown. The node first fails its readiness probe and keeps serving for the lame-duck period. It
// then hands over its caches and leaderships, drains client connections, flushes buffered counts, waits for checkpoints
// and for peers that still need it, and stops its components. The `shutdown.*` options and
// `cluster.removalNoticeMs` bound these steps.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { ClientListeners } from './client-listeners.ts';
import type { Config } from './config/options.ts';
import type { OpsServer } from './servers/ops-server.ts';
import type { CountBuffer } from './services/data/series/count-buffer.ts';
import type { ChunkThreads } from './threads/chunk/chunk-threads.ts';
import type { EngineWorker } from './threads/engine/engine-worker.ts';

/**
 * Time budgets for individual shutdown steps. `shutdown.timeoutMs` limits the total time of all steps that follow the
 * lame-duck period (`shutdown.lameDuckMs`).
 */
const handOverMs = 2000;
const closeConnectionsMs = 5000;
const flushCountsMs = 2000;
const cacheShareOfTimeout = 0.3;
/** The final checkpoints may use what the earlier steps have left of this share. */
const checkpointShareOfTimeout = 0.6;
const peersShareOfTimeout = 0.25;

/**
 * Resolves on SIGTERM or SIGINT. Each signal is caught only once, so sending the same signal again terminates the
 * process immediately.
 */
export async function stopSignal(): Promise<void> {
  await new Promise<void>((resolve) => {
    process.once('SIGTERM', () => resolve());
    process.once('SIGINT', () => resolve());
  });
}

/** The events that stop a node. */
export interface StopReasons {
  /** Resolves when the process receives a stop signal. */
  readonly signal: Promise<void>;
  /**
   * Resolves when the node is fenced (see `node.fenceFile`). The node must then exit. After it restarts, it waits until
   * the fence is removed.
   */
  readonly fenced: Promise<void>;
}

export interface RunningNode {
  readonly ops: Pick<OpsServer, 'drain'>;
  readonly engine: Pick<EngineWorker, 'drain'>;
  readonly listeners: Pick<ClientListeners, 'drain' | 'handOverCaches'>;
  readonly counts: Pick<CountBuffer, 'beginShutdown' | 'close'>;
  /** Undefined without an object store. */
  readonly chunks?: Pick<ChunkThreads, 'finalCheckpoints'> | undefined;
  /** Resolves when the other nodes that are stopping at the same time no longer need this node for a quorum. */
  readonly awaitPeers: () => Promise<void>;
  /** All started components. Disposing the stack stops them in reverse start order. */
  readonly parts: AsyncDisposableStack;
  readonly logger: Logger;
  readonly onFatal: (message: string) => void;
}

/**
 * Shuts a node down gracefully, as described in docs/operations/hosts.md.
 * @returns why the object store may lack the last writes, or undefined if it has them.
 */
export async function shutDown(
  config: Config,
  { signal, fenced }: StopReasons,
  node: RunningNode,
): Promise<string | undefined> {
  const { ops, engine, listeners, counts, chunks, awaitPeers, parts, logger, onFatal } = node;
  await ops.drain();
  // Load balancers learn of a fence only through failing readiness probes, so a fenced node keeps serving until they
  // have noticed. If the node was stopped by a signal, the signal's sender has already notified the load balancers.
  await Promise.race([
    signal,
    fenced.then(async () => sleep(config.cluster.removalNoticeMs, undefined, { ref: false })),
  ]);
  logger.info({}, 'node stopping');
  counts.beginShutdown();
  await sleep(config.shutdown.lameDuckMs);
  setTimeout(() => onFatal('graceful shutdown timed out'), config.shutdown.timeoutMs).unref();
  const checkpointsEndMs = performance.now() + config.shutdown.timeoutMs * checkpointShareOfTimeout;
  const cachesMs = config.shutdown.timeoutMs * cacheShareOfTimeout;
  await within(cachesMs + handOverMs, listeners.handOverCaches(cachesMs));
  await engine.drain(handOverMs);
  await within(closeConnectionsMs, listeners.drain());
  const unconfirmed = await counts.close(flushCountsMs);
  if (unconfirmed > 0) logger.warn({ unconfirmed }, 'buffered additions to series were not confirmed and may be lost');
  const reason = await chunks?.finalCheckpoints(Math.max(0, Math.round(checkpointsEndMs - performance.now())));
  if (reason !== undefined) logger.error({ reason }, 'the object store may lack the last writes; keep the volumes');
  await within(config.shutdown.timeoutMs * peersShareOfTimeout, awaitPeers());
  await parts.disposeAsync();
  logger.info({}, 'node stopped');
  return reason;
}

/** Resolves when `work` completes or after `limitMs`, whichever comes first. */
async function within(limitMs: number, work: Promise<void>): Promise<void> {
  const limit = new AbortController();
  await Promise.race([work, sleep(limitMs, undefined, { signal: limit.signal }).catch(() => undefined)]);
  limit.abort();
}
