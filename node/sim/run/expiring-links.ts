// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Link } from '../../src/core/links/rows/link.ts';
import type { Violations } from '../checkers/violations.ts';
import type { Gateway } from '../process/gateway.ts';
import type { SimNode } from '../process/sim-node.ts';
import { SimClock } from '../world/sim-clock.ts';
import type { SimRandom } from '../world/sim-random.ts';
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

/**
 * Creates expiring links and polls them on every node, to check that they expire neither too early nor too late. It
 * changes and revives other links after their expiry, before or after they are collected or uploaded.
 */
export class ExpiringLinks {
  readonly #options: ExpiringLinksOptions;
  /** The true time, which no simulated machine knows. */
  readonly #clock: SimClock;
  #revivals = 0;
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
      void this.#revive(random.split(`revival ${this.#revivals++}`));
      const expiresAtMs = this.#clock.nowMs() + random.pick(lifetimesMs);
      const created = gateway.create({ url: 'https://example.com/expires', expiresAtMs }, undefined);
      const code = await Promise.race([created.catch(() => undefined), gateway.death]);
      if (code !== undefined) for (const node of nodes) void this.#watch(node, code, expiresAtMs);
    }
  }

  async #revive(random: SimRandom): Promise<void> {
    const { cluster, violations } = this.#options;
    const { world, nodes } = cluster;
    /** Returns undefined if the outcome is unknown. */
    const call = async (use: (gateway: Gateway) => Promise<Link | undefined>): Promise<Link | 'gone' | undefined> => {
      await world.sleep(random.int(4 * second));
      const gateway = this.#isStopped ? undefined : cluster.gatewayOf(random.pick(nodes));
      return gateway && Promise.race([use(gateway).catch(goneOrUnknown), gateway.death]);
    };
    const created = await call(async ({ links, deadlineMs }) =>
      links.create({ url: 'https://example.com/revived', expiresAtMs: this.#clock.nowMs() + 1000 }, { deadlineMs }),
    );
    if (typeof created !== 'object') return;
    const { code } = created;
    const visitAll = async (): Promise<(boolean | undefined)[]> => {
      const gateways = nodes.flatMap((node) => cluster.gatewayOf(node) ?? []);
      return Promise.all(gateways.map(async (gateway) => Promise.race([isFound(gateway, code), gateway.death])));
    };
    const url = 'https://example.com/changed';
    const changed = await call(async ({ links, deadlineMs }) => links.update(code, { url }, { deadlineMs }));
    // Only a change after the expiry proves that the expired link was kept.
    if (typeof changed !== 'object' || changed.updatedAtMs < (changed.expiresAtMs ?? 0)) return;
    // These visits fill the caches, which the revival must then invalidate.
    await visitAll();
    const revived = await call(async ({ links, deadlineMs }) =>
      links.update(code, { expiresAtMs: null }, { deadlineMs }),
    );
    if (revived === undefined) return;
    if (revived === 'gone' || revived.url !== url) violations.add('expired links', `link ${code} has lost its fields`);
    else if ((await visitAll()).includes(false)) violations.add('expired links', `the revived link ${code} is gone`);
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

function goneOrUnknown(error: unknown): 'gone' | undefined {
  if (!(error instanceof ServiceError)) throw error;
  return error.kind === 'gone' ? 'gone' : undefined;
}
