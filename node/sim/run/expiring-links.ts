// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Violations } from '../checkers/violations.ts';
import type { Gateway } from '../process/gateway.ts';
import type { SimNode } from '../process/sim-node.ts';
import { SimClock } from '../world/sim-clock.ts';
import type { Cluster } from './cluster.ts';

const second = 1_000_000;
/** The maximum error of the expiry time: twice the allowed clock error (`clock.maxJumpMs`). */
const errorMs = 20_000;
const createEveryUs = 5 * second;
const visitEveryUs = second;
/** The short-lived links expire while they are polled. The long-lived links expire well after the polling stops. */
const lifetimesMs = [3_000, 90_000];
const watchedMs = errorMs + 10_000;

export interface ExpiringLinksOptions {
  readonly cluster: Cluster;
  readonly violations: Violations;
  /** False if the run has no expiring links. */
  readonly isWanted: boolean;
}

/** Creates expiring links and polls them on every node, to check that they expire neither too early nor too late. */
export class ExpiringLinks {
  readonly #options: ExpiringLinksOptions;
  /** The true time, which no simulated machine knows. */
  readonly #clock: SimClock;
  #isStopped = false;

  constructor(options: ExpiringLinksOptions) {
    this.#options = options;
    this.#clock = new SimClock(options.cluster.world, 0);
  }

  start(): void {
    if (this.#options.isWanted) void this.#run();
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    const { cluster } = this.#options;
    const { world, nodes } = cluster;
    const random = world.random('expiring links');
    while (!this.#isStopped) {
      await world.sleep(createEveryUs);
      const gateway = cluster.gatewayOf(random.pick(nodes));
      if (gateway === undefined) continue;
      const expiresAtMs = this.#clock.nowMs() + random.pick(lifetimesMs);
      const created = gateway.create({ url: 'https://example.com/expires', expiresAtMs }, undefined);
      const code = await Promise.race([created.catch(() => undefined), gateway.death]);
      if (code !== undefined) for (const node of nodes) void this.#watch(node, code, expiresAtMs);
    }
  }

  async #watch(node: SimNode, code: string, expiresAtMs: number): Promise<void> {
    const { cluster, violations } = this.#options;
    const { world } = cluster;
    const untilMs = this.#clock.nowMs() + watchedMs;
    while (!this.#isStopped && this.#clock.nowMs() < untilMs) {
      await world.sleep(visitEveryUs);
      const gateway = cluster.gatewayOf(node);
      if (gateway === undefined) continue;
      const calledMs = this.#clock.nowMs();
      const exists = await Promise.race([isFound(gateway, code), gateway.death]);
      const returnedMs = this.#clock.nowMs();
      if (exists === true && calledMs > expiresAtMs + errorMs)
        violations.add('expiry', `${node.name} shows link ${code} ${calledMs - expiresAtMs} ms after its expiry`);
      if (exists === false && returnedMs < expiresAtMs - errorMs)
        violations.add('expiry', `${node.name} hides link ${code} ${expiresAtMs - returnedMs} ms before its expiry`);
    }
  }
}

/**
 * Returns true if the link redirects, false if it is gone or not found, and undefined if the node fails to resolve it.
 */
async function isFound(gateway: Gateway, code: string): Promise<boolean | undefined> {
  try {
    await gateway.follow(code);
    return true;
  } catch (error) {
    if (!(error instanceof ServiceError)) throw error;
    return error.kind === 'gone' || error.kind === 'notFound' ? false : undefined;
  }
}
