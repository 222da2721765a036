// SPDX-License-Identifier: Apache-2.0
import type { SimNode } from '../process/sim-node.ts';
import { callNode } from './call-node.ts';
import type { Connections } from './call-node.ts';
import { rejectionText } from './rejections.ts';

export interface StaleReadersOptions extends Connections {
  readonly nodes: readonly SimNode[];
  /** False if the run has no stale readers. */
  readonly isWanted: boolean;
}

const code = 'stale';
const editEveryUs = 500_000;
const readEveryUs = 500_000;
/**
 * The tolerated error of a reported age. Before the first read lease, the age is derived from the wall clocks of two
 * nodes.
 */
const errorUs = 1_000_000;
/** The fraction by which a node's clock may run slow when it measures an age. */
const clockErrorPart = 0.01;

/**
 * Simulates clients that make stale reads of a constantly changing link, and checks that no response is older than its
 * reported age.
 */
export class StaleReaders {
  readonly #options: StaleReadersOptions;
  /** When each version of the link was acknowledged. */
  readonly #ackedUs: number[] = [];
  #isEditing = false;
  #isStopped = false;

  constructor(options: StaleReadersOptions) {
    this.#options = options;
  }

  get isIdle(): boolean {
    return !this.#isEditing;
  }

  start(): void {
    if (!this.#options.isWanted) return;
    this.#isEditing = true;
    void this.#edit().finally(() => {
      this.#isEditing = false;
    });
    for (const node of this.#options.nodes) void this.#read(node);
  }

  stop(): void {
    this.#isStopped = true;
  }

  /**
   * Writes versions sequentially. Each write is retried until it is acknowledged, so that it cannot take effect after a
   * later write.
   */
  async #edit(): Promise<void> {
    const { world, nodes } = this.#options;
    const random = world.random('editor for stale readers');
    while (!this.#isStopped) {
      const version = this.#ackedUs.length;
      const url = `https://example.com/${version}`;
      const isWritten = await callNode(this.#options, random.pick(nodes), async (gateway) => {
        if (version === 0) await gateway.create({ url, code }, `${code} ${version}`);
        else await gateway.updateLink(code, url, `${code} ${version}`);
        return true;
      });
      if (isWritten === true) this.#ackedUs.push(world.nowUs);
      await world.sleep(random.int(2 * editEveryUs));
    }
  }

  async #read(node: SimNode): Promise<void> {
    const { world, violations } = this.#options;
    const random = world.random(`stale reader at ${node.name}`);
    for (;;) {
      await world.sleep(random.int(2 * readEveryUs));
      if (this.#isStopped) return;
      const calledUs = world.nowUs;
      const ages: number[] = [];
      const found = await callNode(this.#options, node, async (gateway) =>
        gateway.staleDestinationOf(code, (ageMs) => ages.push(ageMs)).catch(rejectionText),
      );
      const ageMs = ages.at(-1);
      if (found === undefined || ageMs === undefined) continue;
      const sinceUs = calledUs - ageMs * 1_000 * (1 + clockErrorPart) - errorUs;
      const due = this.#ackedUs.findLastIndex((ackedUs) => ackedUs <= sinceUs);
      const version = Number(/\d+$/.exec(found)?.[0] ?? -1);
      if (version >= due) continue;
      const late = ((calledUs - (this.#ackedUs[due] ?? 0)) / 1_000).toFixed(0);
      violations.add(
        'bounded staleness',
        `${node.name} returned ${found} with an age of ${ageMs} ms; version ${due} was acknowledged ${late} ms ago`,
      );
    }
  }
}
