// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { visitWithRetry } from '../harness/links-api.ts';
import type { LinksTarget } from '../harness/links-api.ts';
import type { Workload } from '../harness/workload.ts';

const visitsAtOnce = 8;
/** The number of links from earlier trials that each trial rechecks. All links are rechecked at the end of a run. */
const sampleLinks = 500;

/**
 * Records the final state of the links from earlier trials. No client modifies these links afterwards, so the responses
 * for them must not change.
 */
export class KnownLinks {
  readonly #answers = new Map<string, string>();

  get size(): number {
    return this.#answers.size;
  }

  /** Records the links of a stopped workload. */
  async learn(nodes: readonly LinksTarget[], { links, history }: Workload): Promise<void> {
    for (const [code, url] of links) this.#answers.set(code, answerText({ status: 302, location: url }));
    const shared = new Set(history.flatMap((event) => (event.type === 'invoke' ? [event.input.key] : [])));
    await each(nodes, shared, async (node, code) => {
      this.#answers.set(code, answerText(await visitWithRetry(node, code)));
    });
  }

  /** Rechecks the `count` most recent links, and returns a message for each link whose response has changed. */
  async problems(nodes: readonly LinksTarget[], count = sampleLinks): Promise<readonly string[]> {
    const problems: string[] = [];
    await each(nodes, [...this.#answers.keys()].slice(-count), async (node, code) => {
      const [is, was] = [answerText(await visitWithRetry(node, code)), this.#answers.get(code)];
      if (is !== was) problems.push(`the link ${code} returned ${was} after an earlier fault, but now returns ${is}`);
    });
    return problems;
  }
}

function answerText({ status, location }: Awaited<ReturnType<typeof visitWithRetry>>): string {
  return `${status} ${location ?? ''}`.trimEnd();
}

/** Calls `run` for each code with limited concurrency, using the nodes in round-robin order. */
async function each(
  nodes: readonly LinksTarget[],
  codes: Iterable<string>,
  run: (node: LinksTarget, code: string) => Promise<void>,
): Promise<void> {
  const left = [...codes].entries();
  const visitor = async (): Promise<void> => {
    for (const [i, code] of left) await run(defined(nodes[i % nodes.length], 'a node'), code);
  };
  await Promise.all(Array.from({ length: visitsAtOnce }, visitor));
}
