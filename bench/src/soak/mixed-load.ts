// SPDX-License-Identifier: Apache-2.0
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { rowSource } from '../load/rows.ts';
import type { SeededLink } from '../shortlink/seed-links.ts';

/** The repeating request sequence. It contains as many creates as deletes, so the number of links stays constant. */
const turn = [
  'redirect',
  'read',
  'redirect',
  'create',
  'redirect',
  'change',
  'redirect',
  'read',
  'redirect',
  'delete',
] as const;
const seed = 8_000_000;
const limitMs = 10_000;

/** Creates, updates, deletes, reads and visits links. The requests are spread over all nodes. */
export class MixedLoad {
  readonly #nodes: readonly TestNode[];
  /** Links that no in-flight request is using. */
  readonly #links: SeededLink[];
  readonly #nextRow = rowSource(seed);

  constructor({ nodes }: TestCluster, links: readonly SeededLink[]) {
    this.#nodes = nodes;
    this.#links = [...links];
  }

  /** Sends the request with this number. @throws Error if the response is unexpected */
  async request(number: number): Promise<void> {
    const kind = turn[number % turn.length] ?? 'read';
    const node = this.#nodes[Math.floor(number / turn.length) % this.#nodes.length];
    if (node === undefined) throw new Error('there are no nodes');
    if (kind === 'create') return this.#create(node);
    // Remove the link from the pool while this request uses it, so that no concurrent request uses the same link.
    const [link] = this.#links.splice((number * 7919) % Math.max(1, this.#links.length), 1);
    if (link === undefined) throw new Error('all links are in use');
    const kept = await this.#useLink(node, kind, link);
    if (kept !== undefined) this.#links.push(kept);
  }

  async #create(node: TestNode): Promise<void> {
    const { url, creatorId } = this.#nextRow();
    const created: unknown = await fetchExpecting(api(node), { method: 'POST', body: { url, creatorId }, status: 201 });
    this.#links.push({ code: String(Reflect.get(Object(created), 'code')), url });
  }

  /** @returns the link's new state, or undefined if it was deleted */
  async #useLink(
    node: TestNode,
    kind: Exclude<(typeof turn)[number], 'create'>,
    link: SeededLink,
  ): Promise<SeededLink | undefined> {
    const path = `${api(node)}/${link.code}`;
    switch (kind) {
      case 'redirect':
        await fetchExpecting(`${node.redirect}/${link.code}`, { status: 302, location: link.url });
        return link;
      case 'read':
        await fetchExpecting(path, { status: 200 });
        return link;
      case 'change': {
        const { url } = this.#nextRow();
        await fetchExpecting(path, { method: 'PATCH', body: { url }, status: 200 });
        return { code: link.code, url };
      }
      case 'delete':
        await fetchExpecting(path, { method: 'DELETE', status: 204 });
        return undefined;
    }
  }
}

function api(node: TestNode): string {
  return `${node.api}/api/v1/links`;
}

interface Expected {
  readonly method?: string;
  readonly body?: object;
  readonly status: number;
  readonly location?: string;
}

/** @returns the JSON response body, or undefined if there is none */
async function fetchExpecting(url: string, { method = 'GET', body, status, location }: Expected): Promise<unknown> {
  const response = await fetch(url, {
    method,
    redirect: 'manual',
    signal: AbortSignal.timeout(limitMs),
    ...(body === undefined ? {} : { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
  });
  const text = await response.text();
  if (response.status !== status) throw new Error(`${method} returned status ${response.status}, expected ${status}`);
  if (location !== undefined && response.headers.get('location') !== location)
    throw new Error('a redirect returned the wrong URL');
  return response.headers.get('content-type')?.includes('json') === true ? JSON.parse(text) : undefined;
}
