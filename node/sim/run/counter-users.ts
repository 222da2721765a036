// SPDX-License-Identifier: Apache-2.0
import { bucketMs, resolutions } from '@shortlink/common/data/series.ts';
import type { ClusterMap } from '../../src/core/cluster/cluster-map.ts';
import { asServiceError } from '../../src/services/shared/result-errors.ts';
import { CountLedger, sumsOf } from '../checkers/count-ledger.ts';
import type { Gateway } from '../process/gateway.ts';
import type { SimNode } from '../process/sim-node.ts';
import type { SimRandom } from '../world/sim-random.ts';
import { callNode } from './call-node.ts';
import type { Connections } from './call-node.ts';

export interface CounterUsersOptions extends Connections {
  readonly nodes: readonly SimNode[];
  readonly newestMap: () => ClusterMap | undefined;
  readonly isWanted: boolean;
}

const clients = 3;
const thinkMaxUs = 600_000;
/** These prefixes are spread over the key space, so that the series are in different shards. */
const prefixes = ['B', 'b', 'k', 's'];
/** Each process adds to two sums of a series, and a series holds at most 100 sums. */
const processesPerSeries = 40;
/** The timestamps of additions fall within four minutes around midnight. */
const fromMs = Date.UTC(2020, 0, 1, 23, 58);
const toMs = fromMs + 4 * bucketMs.minute;
const readAttemptsMax = 10;

/**
 * Simulates clients that add to series and read them. The clients send requests to any node, even to a node that cannot
 * reach a quorum.
 */
export class CounterUsers {
  readonly #options: CounterUsersOptions;
  readonly #ledgers = new Map<string, CountLedger>();
  readonly #processes: Gateway[] = [];
  #running = 0;
  #isStopped = false;

  constructor(options: CounterUsersOptions) {
    this.#options = options;
  }

  /** True when all requests have ended and every running member has flushed its buffer. */
  get isIdle(): boolean {
    const hasPending = ({ counts }: Gateway): boolean =>
      [...this.#ledgers.keys()].some((series) => counts.pendingOf(series).length > 0);
    return this.#running === 0 && !this.#members().some(hasPending);
  }

  start(): void {
    if (!this.#options.isWanted) return;
    for (let client = 0; client < clients; client++) {
      this.#running++;
      void this.#run(this.#options.world.random(`counter client ${client}`)).finally(() => {
        this.#running--;
      });
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  /**
   * Checks that reads through `node` count each addition exactly once. Additions from crashed processes may be missing.
   * Call this after the faults are healed.
   */
  async readThrough(node: SimNode): Promise<void> {
    const members = this.#members();
    const isMember = (process: number): boolean => members.some((gateway) => gateway === this.#processes[process]);
    for (const ledger of this.#ledgers.values())
      for (const resolution of resolutions) {
        const floors = ledger.floors(isMember);
        for (let attempt = 1; ; attempt++) {
          const values = await callNode(this.#options, node, async ({ seriesReader, deadlineMs }) =>
            seriesReader.read(ledger.series, { resolution, fromMs, toMs }, { deadlineMs }),
          );
          if (values !== undefined && values.partial !== 'stale' && values.partial !== 'pendingOnly') {
            ledger.checkRead(node.name, values, floors);
            ledger.checkConverged(node.name, values);
            break;
          }
          if (attempt === readAttemptsMax)
            return this.#options.violations.add('liveness', `${node.name} cannot read ${ledger.series} after healing`);
        }
      }
  }

  #members(): readonly Gateway[] {
    const { nodes, gatewayOf, newestMap } = this.#options;
    const members = nodes.filter(({ lastNodeId }) => newestMap()?.nodes.some(({ id }) => id === lastNodeId));
    return members.flatMap((node) => gatewayOf(node) ?? []);
  }

  async #run(random: SimRandom): Promise<void> {
    const { world, nodes } = this.#options;
    for (;;) {
      await world.sleep(random.int(thinkMaxUs));
      if (this.#isStopped) return;
      const node = random.pick(nodes);
      if (node.process?.engine.volume.map === undefined) continue;
      await callNode(this.#options, node, async (gateway) => {
        if (!this.#processes.includes(gateway)) this.#processes.push(gateway);
        const process = this.#processes.indexOf(gateway);
        const ledger = this.#ledgerOf(`${random.pick(prefixes)}c${Math.floor(process / processesPerSeries)}`);
        if (random.chance(0.75)) return this.#add(gateway, ledger, random);
        const floors = ledger.floors((one) => one === process);
        const values = await gateway.series
          .read(ledger.series, {}, { deadlineMs: gateway.deadlineMs })
          .catch(asServiceError);
        if ('totals' in values) ledger.checkRead(node.name, values, floors);
      });
    }
  }

  async #add(gateway: Gateway, ledger: CountLedger, random: SimRandom): Promise<void> {
    const account = ledger.accountOf(this.#processes.indexOf(gateway));
    const amount = random.between(1, 100);
    const addition = { sums: sumsOf(account, amount), atMs: random.between(0, toMs - fromMs - 1) + fromMs };
    const earlier = account.accepted;
    account.offered += amount;
    const state = await gateway.series
      .add(ledger.series, { ...addition, wait: random.chance(0.2) }, { deadlineMs: gateway.deadlineMs })
      .catch(asServiceError);
    // A rejected addition must not count.
    if (typeof state === 'string') account.accepted += amount;
    else account.offered -= amount;
    // A process's additions to a series are committed in order, so its earlier additions are now committed too.
    if (state === 'committed') account.committed = Math.max(account.committed, earlier + amount);
  }

  #ledgerOf(series: string): CountLedger {
    const ledger = this.#ledgers.get(series) ?? new CountLedger(series, this.#options.violations);
    this.#ledgers.set(series, ledger);
    return ledger;
  }
}
