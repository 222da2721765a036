// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Gateway } from '../process/gateway.ts';
import type { SimNode } from '../process/sim-node.ts';
import type { History, OperationInput, OperationOutput, Position } from '../world/history.ts';
import type { World } from '../world/world.ts';
import type { Workload } from './workload.ts';

/** How many links are popular, and how busy their editors and visitors are. */
export interface Popularity {
  readonly links: number;
  /** The mean time between two changes of a link. */
  readonly editEveryUs: number;
  /** The mean time between two visits at a node. */
  readonly visitEveryUs: number;
}

export interface VisitorsOptions {
  readonly popularity: Popularity;
  readonly world: World;
  readonly nodes: readonly SimNode[];
  readonly gatewayOf: (node: SimNode) => Gateway | undefined;
  readonly history: History;
  readonly workload: Pick<Workload, 'edit'>;
  /** The process number of the first editor in the operation history. Visitors are numbered after the editors. */
  readonly firstProcess: number;
}

interface Visit {
  readonly output: OperationOutput;
  readonly called: Position;
  readonly returned: Position;
}

/** A link is replaced after this many changes, so that its history stays short enough to check. */
const changesPerLink = 60;
/** The fraction of changes that the editor undoes. */
const undoChance = 0.2;

/**
 * Simulates popular links. Each link has an editor that updates it constantly, and each node has a visitor that
 * requests the links repeatedly. If consecutive visits have the same result, only the first and the last are recorded.
 * This keeps the operation history short without losing information.
 */
export class Visitors {
  readonly #options: VisitorsOptions;
  readonly #lastByVisitor = new Map<string, Visit>();
  readonly #waiting = new Set<string>();
  /** The codes of the popular links. */
  readonly #codes: string[] = [];
  #isStopped = false;

  constructor(options: VisitorsOptions) {
    this.#options = options;
  }

  start(): void {
    for (let editor = 0; editor < this.#options.popularity.links; editor++) void this.#edit(editor);
    for (const [i, node] of this.#options.nodes.entries()) void this.#visit(node, i);
  }

  stop(): void {
    this.#isStopped = true;
    for (const [visitor, visit] of this.#lastByVisitor) this.#record(visitor, visit);
    this.#lastByVisitor.clear();
  }

  async #edit(editor: number): Promise<void> {
    const { world, workload, firstProcess, popularity } = this.#options;
    const random = world.random(`editor ${editor}`);
    const edit = async (change: OperationInput): Promise<boolean> => {
      if (change.f !== 'create') await world.sleep(random.int(2 * popularity.editEveryUs));
      return !this.#isStopped && workload.edit(firstProcess + editor, change, random);
    };
    for (let links = 0; !this.#isStopped; links++) {
      const key = `${random.pick(['a', 'h', 'r', 'z'])}popular${editor}-${links}`;
      let value = `https://example.com/${key}`;
      let isKnown = await edit({ f: 'create', key, value });
      this.#codes[editor] = key;
      for (let changes = 0; isKnown && changes < changesPerLink; changes++) {
        const suffix = changes % 3 === 1 ? '/titled' : '';
        const update = { f: 'update', key, value: `https://example.com/${key}/${changes}${suffix}` } as const;
        if (random.chance(undoChance)) {
          const temporaryChange = random.pick<OperationInput>([update, { f: 'delete', key }]);
          const byImport = changes % 2 === 1;
          isKnown = (await edit(temporaryChange)) && (await edit({ f: 'restore', key, value, byImport }));
        } else {
          isKnown = await edit(update);
          value = update.value;
        }
      }
    }
  }

  async #visit(node: SimNode, i: number): Promise<void> {
    const { world, gatewayOf, firstProcess, popularity } = this.#options;
    const random = world.random(`visitor ${i}`);
    for (;;) {
      await world.sleep(random.int(2 * popularity.visitEveryUs));
      if (this.#isStopped) return;
      const gateway = gatewayOf(node);
      if (gateway === undefined || this.#codes.length === 0) continue;
      const code = random.pick(this.#codes.filter(Boolean));
      const visitor = `${firstProcess + popularity.links + i} ${code}`;
      // On a partitioned node, requests for some links block. Do not await the request, so that requests for cached
      // links continue.
      if (!this.#waiting.has(visitor)) void this.#follow(visitor, gateway, code);
    }
  }

  async #follow(visitor: string, gateway: Gateway, code: string): Promise<void> {
    const { history } = this.#options;
    this.#waiting.add(visitor);
    const called = history.now();
    const output = await Promise.race([follow(gateway, code), gateway.death]);
    this.#waiting.delete(visitor);
    if (output !== undefined && !this.#isStopped)
      this.#recordVisit(visitor, { output, called, returned: history.now() });
  }

  #recordVisit(visitor: string, visit: Visit): void {
    const last = this.#lastByVisitor.get(visitor);
    this.#lastByVisitor.set(visitor, visit);
    if (last?.output.result === visit.output.result && last.output.value === visit.output.value) return;
    if (last !== undefined) this.#record(visitor, last);
    this.#record(visitor, visit);
  }

  #record(visitor: string, { output, called, returned }: Visit): void {
    const [process = '', key = ''] = visitor.split(' ');
    this.#options.history.addRead({ process: Number(process), key, output, called, returned });
  }
}

/** Returns undefined if the node fails to resolve the link. */
async function follow(gateway: Gateway, code: string): Promise<OperationOutput | undefined> {
  try {
    return { result: 'ok', value: await gateway.follow(code) };
  } catch (error) {
    if (!(error instanceof ServiceError)) throw error;
    return error.kind === 'gone' ? { result: 'gone' } : error.kind === 'notFound' ? { result: 'absent' } : undefined;
  }
}
