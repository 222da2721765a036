// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import type { Clock, Timers } from '../../../ports/clock.ts';
import type { PeerHandler } from '../../../ports/peers.ts';
import type { ContractNode, PeersFixture } from '../../../ports/testing/peers-contract.ts';
import { systemClock } from '../../system/system-clock.ts';
import { SystemRandom } from '../../system/system-random.ts';
import { systemTimers } from '../../system/system-timers.ts';
import { createGrpcPeers } from '../grpc-peers.ts';
import type { GrpcPeersOptions } from '../grpc-peers.ts';
import type { PeerCertificates } from '../peer-certificates.ts';
import type { PeersEvent, PeersObserver } from '../peers-observer.ts';

const waitLimitMs = 20_000;
/** Long enough for several dial attempts and many loopback round trips. */
const briefWaitMs = 400;

export interface NodeOptions {
  readonly nodeId: string;
  readonly clusterId: string | undefined | (() => string | undefined);
  readonly handler: PeerHandler;
  /** The feature level of the cluster. */
  readonly level?: number | undefined;
  readonly address?: string | undefined;
  readonly tls?: PeerCertificates | undefined;
  readonly allowedNames?: readonly string[] | undefined;
  readonly configuredAddresses?: readonly string[] | undefined;
  readonly queueMaxBytes?: number | undefined;
  readonly snapshotBytesPerSecond?: number | undefined;
  /** A clock that the test controls; the system clock by default. */
  readonly time?: (Clock & Timers) | undefined;
}

/** Records the transport's events and log lines. */
export class RecordingObserver implements PeersObserver {
  readonly lines: string[] = [];
  dropped = 0;
  rejected = 0;

  count(what: PeersEvent): void {
    if (what === 'frameDropped') this.dropped++;
    else this.rejected++;
  }

  log(level: string, message: string, fields: Readonly<Record<string, unknown>> = {}): void {
    this.lines.push(`${level} ${message} ${JSON.stringify(fields)}`);
  }
}

export interface GrpcNode extends ContractNode {
  readonly observer: RecordingObserver;
  /** The reason for each dropped connection. */
  readonly dropped: readonly string[];
}

/** In-process nodes that communicate over the loopback interface. */
export class GrpcFixture implements PeersFixture {
  readonly #nodes: ContractNode[] = [];

  async addNode(options: NodeOptions): Promise<GrpcNode> {
    const observer = new RecordingObserver();
    const dropped: string[] = [];
    const { clusterId } = options;
    const settings: GrpcPeersOptions = {
      self: {
        nodeId: options.nodeId,
        clusterId: typeof clusterId === 'function' ? clusterId : () => clusterId,
        level: () => options.level ?? 1,
      },
      listen: options.address ?? '127.0.0.1:0',
      tls: options.tls,
      allowedNames: options.allowedNames,
      configuredAddresses: options.configuredAddresses,
      snapshotBytesPerSecond: options.snapshotBytesPerSecond ?? 1e9,
      queueMaxBytes: options.queueMaxBytes ?? 64e6,
      handler: options.handler,
      observer,
      onDropped: (reason) => dropped.push(reason),
      clock: options.time ?? systemClock,
      timers: options.time ?? systemTimers,
      random: new SystemRandom(),
    };
    const { peers, start } = createGrpcPeers(settings);
    const address = `127.0.0.1:${await start()}`;
    const node = { peers, address, observer, dropped, crash: async () => peers.close() };
    this.#nodes.push(node);
    return node;
  }

  async until(condition: () => boolean): Promise<void> {
    for (let waitedMs = 0; !condition(); waitedMs += 5) {
      if (waitedMs > waitLimitMs) throw new Error('timed out waiting for the condition');
      await sleep(5);
    }
  }

  async waitBriefly(): Promise<void> {
    await sleep(briefWaitMs);
  }

  async dispose(): Promise<void> {
    await Promise.all(this.#nodes.map(async (node) => node.peers.close()));
  }
}
