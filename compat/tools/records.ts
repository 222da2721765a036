// SPDX-License-Identifier: Apache-2.0
import { shortlink } from '../../e2e/harness/program.ts';
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { runQueries } from './questions.ts';
import type { QueryResult } from './questions.ts';
import { Writer } from './write-links.ts';

/**
 * Writes and reads links and keys of every kind. All replicas must apply them identically, and all nodes must return
 * the same responses.
 */
export class Records {
  readonly #nodes: readonly TestNode[];
  readonly #writer: Writer;
  #round = 0;

  constructor(nodes: readonly TestNode[]) {
    const [first] = nodes;
    if (first === undefined) throw new Error('the cluster has no nodes');
    this.#nodes = nodes;
    this.#writer = new Writer(first, shortlink);
  }

  /**
   * Writes new links in each round. Keys are written only in the first round, because each write starts a CLI process.
   */
  async write(): Promise<void> {
    this.#round++;
    await this.#writer.writeLinks(this.#round, 0);
    await this.#writer.writeStreams(this.#round);
    await this.#writer.writeFeatures(this.#round);
    await this.#writer.writeOwnership(this.#round);
    if (this.#round === 1) await this.#writer.writeKeys(this.#round);
  }

  /** Reads back everything that was written. */
  async readAll(): Promise<readonly QueryResult[]> {
    await this.#writer.awaitExpiries();
    // Skip the list of anonymous links, because other clients add to it.
    const queries = this.#writer.questions.filter((one) => !('path' in one && one.path.endsWith('=anonymous')));
    return runQueries({ nodes: this.#nodes, program: shortlink }, queries);
  }
}
