// SPDX-License-Identifier: Apache-2.0
import { Agent, request } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { reasonOf, visit } from '../../harness/links-api.ts';
import type { LinksTarget } from '../../harness/links-api.ts';
import { userAgents } from '../../harness/user-agents.ts';
import { eventually } from '../../harness/wait.ts';
import { Workload } from '../../harness/workload.ts';
import type { Unanswered } from '../../harness/workload.ts';

/** Each visit uses a new connection, as if it came from a different user. */
const visitors = 3;
const visitTimeoutMs = 10_000;
/**
 * How long clients keep retrying. This is longer than any planned interruption, such as an election, a pod shutdown or
 * an endpoint update.
 */
const retryMs = 30_000;
const patienceMs = 60_000;
const reachLimitMs = 30_000;
/** The device distinguishes the visitors' clicks from those of the clients that read links. */
const visitorHeaders = { 'user-agent': userAgents.iPhone };

export interface LoadOptions {
  readonly pauseMs?: number;
}

/**
 * Background load for a scenario. Clients write and read links, and visitors follow those links. `verdict` checks the
 * recorded history at the end.
 */
export class Load implements AsyncDisposable {
  readonly #workload: Workload;
  readonly #target: LinksTarget;
  readonly #failed: Unanswered[] = [];
  readonly #end = new AbortController();
  readonly #visitors: Promise<void>[];
  // Keep-alive is disabled. A request that reuses a connection while the server is closing it would fail, even though
  // the cluster is healthy.
  readonly #agent = new Agent({ keepAlive: false });
  #visits = 0;

  private constructor(target: LinksTarget, { pauseMs = 200 }: LoadOptions) {
    this.#target = target;
    const targets = [target, target];
    this.#workload = new Workload(targets, { clients: 4, pauseMs, createPauseMs: pauseMs, retryMs });
    this.#visitors = Array.from({ length: visitors }, async () => this.#visit(pauseMs / 2));
  }

  /** Starts the load and returns once requests succeed. */
  static async start(target: LinksTarget, options: LoadOptions = {}): Promise<Load> {
    const load = new Load(target, options);
    try {
      await load.waitForProgress(patienceMs);
    } catch (error) {
      await load[Symbol.asyncDispose]();
      throw error;
    }
    return load;
  }

  /** Number of acknowledged links so far. */
  get acknowledged(): number {
    return this.#workload.acknowledged;
  }

  /** The redirects and writes that failed after all client retries. */
  get failures(): readonly string[] {
    return [...this.#failed, ...this.#workload.unanswered]
      .toSorted((a, b) => a.at.getTime() - b.at.getTime())
      .map(({ at, what }) => `${at.toISOString()} ${what}`);
  }

  get summary(): string {
    const { operations, acknowledged } = this.#workload;
    return `${this.#visits} visits, ${operations} operations, ${acknowledged} links, ${this.failures.length} failed`;
  }

  /** Waits until 20 more writes are acknowledged and 20 more visits have completed. */
  async waitForProgress(limitMs = patienceMs): Promise<void> {
    const [links, visits] = [this.acknowledged, this.#visits];
    const untilMs = performance.now() + limitMs;
    while (this.acknowledged < links + 20 || this.#visits < visits + 20) {
      if (performance.now() > untilMs)
        throw new Error(
          `20 writes and 20 visits did not complete within ${limitMs} ms; ${this.failures.slice(-5).join('; ')}`,
        );
      await sleep(50);
    }
  }

  /** Stops the load, checks its history and returns the problems found. Call it only when the cluster is healthy. */
  async verdict(): Promise<readonly string[]> {
    await this.stop();
    // Wait for the Service. After a suspended cluster resumes, connections to ready pods fail until kube-proxy learns
    // of those pods.
    const isReached = async (): Promise<boolean> =>
      visit(this.#target, 'any-code').then(
        () => true,
        () => false,
      );
    await eventually('a response through the Service', isReached, reachLimitMs);
    return this.#workload.problems(this.#target);
  }

  /** Returns how many visits the cluster's statistics lack. The result is negative if they include too many. */
  async uncountedVisits(): Promise<number> {
    const { api, headers } = this.#target;
    const response = await fetch(`${api}/api/v1/clicks`, { headers: { ...headers } });
    const { devices } = (await response.json()) as { devices: readonly { name: string; clicks: number }[] };
    return this.#visits - (devices.find(({ name }) => name === 'mobile')?.clicks ?? 0);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  /** Stops the load; `verdict` can still be called later. */
  async stop(): Promise<void> {
    this.#end.abort();
    await Promise.all([...this.#visitors, this.#workload.stop()]);
    this.#agent.destroy();
  }

  async #visit(pauseMs: number): Promise<void> {
    while (!this.#end.signal.aborted) {
      const link = pickLink(this.#workload.links);
      if (link !== undefined) await this.#follow(link);
      await sleep(pauseMs);
    }
  }

  async #follow([code, url]: readonly [string, string]): Promise<void> {
    const fail = (reason: string): void => {
      this.#failed.push({ kind: 'redirect', at: new Date(), what: `visit ${code}: ${reason}` });
    };
    try {
      const { status, location } = await visitOnNewConnection(`${this.#target.redirect}/${code}`, this.#agent);
      if (status !== 302 || location !== url) fail(`${status} ${location ?? ''}`);
    } catch (error) {
      fail(reasonOf(error));
    }
    this.#visits++;
  }
}

/** Picks a random link. New links are favoured, because they are the most likely to be lost. */
function pickLink(links: Workload['links']): Workload['links'][number] | undefined {
  return links[links.length - 1 - Math.floor(Math.random() ** 2 * links.length)];
}

async function visitOnNewConnection(
  url: string,
  agent: Agent,
): Promise<{ readonly status: number | undefined; readonly location: string | undefined }> {
  return new Promise((resolve, reject) => {
    const sent = request(url, { agent, headers: visitorHeaders, timeout: visitTimeoutMs }, (response) => {
      response.resume();
      response.once('end', () => resolve({ status: response.statusCode, location: response.headers.location }));
      response.once('error', reject);
    });
    sent.once('timeout', () => sent.destroy(new Error(`no response within ${visitTimeoutMs} ms`)));
    sent.once('error', reject);
    sent.end();
  });
}
