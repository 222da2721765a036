// SPDX-License-Identifier: Apache-2.0
import { emptyBytes } from '@shortlink/common/bytes.ts';
import type { HostPort } from '@shortlink/common/config/host-port.ts';
import { decodeText } from '@shortlink/common/text/decode-text.ts';
import type { Logger } from 'pino';
import { WatchedFiles } from './adapters/system/watched-files.ts';
import { OpsServer } from './servers/ops-server.ts';
import type { MetricsHub } from './telemetry/metrics-hub.ts';

/**
 * Watches the node's fence file. While the file contains `true`, the node must not run, so that its volume can be
 * inspected.
 */
export class Fence {
  readonly #file: WatchedFiles<boolean> | undefined;
  #listeners: (() => void)[] = [];

  /**
   * If `path` is empty, the node is never fenced.
   * @throws if the file exists but cannot be read
   */
  constructor(path: string, logger: Logger, intervalMs?: number) {
    if (path === '') return;
    const onReadError = (error: unknown): void => logger.warn({ err: error }, 'cannot read the fence file');
    const onChange = (): void => {
      for (const listener of this.#listeners.splice(0)) listener();
    };
    this.#file = new WatchedFiles(
      [path],
      ([bytes]) => decodeText(bytes ?? emptyBytes).trim() === 'true',
      { onChange, onError: onReadError },
      intervalMs,
    );
  }

  get isRaised(): boolean {
    return this.#file?.value === true;
  }

  /** Resolves as soon as the fence is in the given state. */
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
  /** The connection limit of the `ops` port. */
  readonly maxConnections: number;
  readonly metrics: MetricsHub;
  readonly logger: Logger;
  /** Resolves when the process receives a stop signal. */
  readonly stop: Promise<void>;
}

/**
 * Waits until the fence is removed. Meanwhile the volume and the listeners stay closed, and `/readyz` reports the
 * reason.
 * @returns false if the process receives a stop signal first
 */
export async function waitWhileFenced(node: FencedNode): Promise<boolean> {
  const { fence, ops, maxConnections, metrics, logger, stop } = node;
  if (!fence.isRaised) return true;
  logger.warn({}, 'the node is fenced and will not start until the fence is removed');
  const waitingFor = 'the fence to be removed after volume inspection';
  const server = new OpsServer({
    maxConnections,
    readiness: () => ({ ready: false, waitingFor }),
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
