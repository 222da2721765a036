// SPDX-License-Identifier: Apache-2.0
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { decodeText } from '@shortlink/common/decode-text.ts';
import type { HostPort } from '@shortlink/common/host-port.ts';
import type { Logger } from 'pino';
import { WatchedFiles } from './adapters/system/watched-files.ts';
import { OpsServer } from './servers/ops-server.ts';
import type { MetricsHub } from './telemetry/metrics-hub.ts';

/** Follows the file that fences this node: while it says `true`, the node must not run, so that its volume can be examined. */
export class Fence {
  readonly #file: WatchedFiles<boolean> | undefined;
  #listeners: (() => void)[] = [];

  /** With an empty `path` the node is never fenced. @throws when the file exists and cannot be read */
  constructor(path: string, logger: Logger, intervalMs?: number) {
    if (path === '') return;
    const onTrouble = (error: unknown): void => logger.warn({ err: error }, 'cannot read the fence file');
    const onChange = (): void => {
      for (const listener of this.#listeners.splice(0)) listener();
    };
    this.#file = new WatchedFiles(
      [path],
      ([bytes]) => decodeText(bytes ?? emptyBytes).trim() === 'true',
      { onChange, onTrouble },
      intervalMs,
    );
  }

  get isRaised(): boolean {
    return this.#file?.value === true;
  }

  /** Resolves as soon as `isRaised` is as wanted. */
  async until(isRaised: boolean): Promise<void> {
    while (this.isRaised !== isRaised) await new Promise<void>((resolve) => this.#listeners.push(resolve));
  }

  stop(): void {
    this.#file?.stop();
  }
}

export interface FencedNode {
  readonly fence: Fence;
  readonly ops: HostPort;
  /** Limit of the connections to `ops`. */
  readonly maxConnections: number;
  readonly metrics: MetricsHub;
  readonly logger: Logger;
  /** Resolves when the process is told to end. */
  readonly stop: Promise<void>;
}

/**
 * Waits until the fence is taken away. Volume and listeners stay closed meanwhile, and `/readyz` says why.
 * @returns false when the process is told to end first
 */
export async function waitWhileFenced(node: FencedNode): Promise<boolean> {
  const { fence, ops, maxConnections, metrics, logger, stop } = node;
  if (!fence.isRaised) return true;
  logger.warn({}, 'the node is fenced and will not start until the fence is removed');
  const waitingFor = 'the fence to be removed after volume inspection';
  const server = new OpsServer({
    maxConnections,
    readiness: () => ({ ready: false, writable: false, waitingFor }),
    isStarted: () => true,
    isLive: () => true,
    metrics,
    onError: (error) => logger.error({ err: error }, 'request failed with an internal error'),
  });
  await server.listen(ops);
  const isReleased = await Promise.race([fence.until(false).then(() => true), stop.then(() => false)]);
  await server.close();
  return isReleased;
}
