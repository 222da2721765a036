// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { checkHistory } from '../checkers/check-history.ts';
import { formatContradiction } from '../checkers/explain.ts';
import type { HistoryEvent } from '../checkers/models/history.ts';
import { linkModel } from '../checkers/models/link.ts';
import type { LinkInput, LinkOutput } from '../checkers/models/link.ts';
import { callLink, visitWithRetry } from './links-api.ts';
import type { LinksTarget } from './links-api.ts';
import { Recorder } from './recorder.ts';
import { eventually } from './wait.ts';

const codes = 12;
const visitsAtOnce = 8;
const retryPauseMs = 200;
const writesTimeoutMs = 60_000;

export interface WorkloadOptions {
  /** The number of clients that contend for a few shared codes. */
  readonly clients?: number;
  /** The pause between two operations on the shared codes. */
  readonly pauseMs?: number;
  /** The pause between two requests of a create-only client. */
  readonly createPauseMs?: number;
  /**
   * How long an operation is retried if its outcome is unknown. 0 disables retries. A retried write keeps its
   * idempotency key. Retries are needed because an HTTP request can fail while the server is closing the connection.
   */
  readonly retryMs?: number;
  /**
   * The number of read-only clients per node. Each of these clients requests the shared codes from its own node's
   * redirect listener.
   */
  readonly visitors?: number;
  /** The fraction of reads that use the API instead of the redirect listener. */
  readonly apiReads?: number;
}

/** For scenarios that mostly wait for the cluster to change. At the default pace, the clients saturate two cores. */
export const moderatePace: WorkloadOptions = { pauseMs: 60, createPauseMs: 60 };

/** An operation that received no response in any attempt. */
export interface Unanswered {
  readonly kind: 'redirect' | 'write';
  readonly at: Date;
  /** The operation and the last error. */
  readonly what: string;
}

/**
 * Generates load on a cluster with two kinds of clients. Contending clients operate on a few shared codes through all
 * nodes, and their history must be linearizable. In addition, one client per node only creates links, and every
 * acknowledged link must exist at the end.
 */
export class Workload implements AsyncDisposable {
  readonly #nodes: readonly LinksTarget[];
  readonly #options: Required<WorkloadOptions>;
  readonly #recorder = new Recorder<LinkInput, LinkOutput>();
  readonly #acknowledged: (readonly [code: string, url: string])[] = [];
  readonly #clients: Promise<void>[] = [];
  readonly #generation = Math.random().toString(36).slice(2, 6);
  readonly #unanswered: Unanswered[] = [];
  #operations = 0;
  #slowestMs = 0;
  /** Selects the current set of shared codes. */
  #round = 0;
  readonly #end = new AbortController();

  constructor(nodes: readonly LinksTarget[], options: WorkloadOptions = {}) {
    this.#nodes = nodes;
    this.#options = { clients: 6, pauseMs: 15, createPauseMs: 5, retryMs: 0, apiReads: 0, visitors: 0, ...options };
    for (let i = 0; i < this.#options.clients; i++) this.#clients.push(this.#contend(i));
    for (const [i, node] of nodes.entries()) {
      this.#clients.push(this.#create(i, node));
      for (let v = 0; v < this.#options.visitors; v++)
        this.#clients.push(this.#visit(this.#options.clients + i * this.#options.visitors + v, node));
    }
  }

  /** Number of acknowledged links so far. */
  get acknowledged(): number {
    return this.#acknowledged.length;
  }

  /** Waits until `count` more links are acknowledged. */
  async awaitWrites(count: number): Promise<void> {
    const wanted = this.acknowledged + count;
    await eventually(`${count} more acknowledged writes`, () => this.acknowledged >= wanted, writesTimeoutMs);
  }

  /** Acknowledged links with their URLs, oldest first. */
  get links(): readonly (readonly [code: string, url: string])[] {
    return this.#acknowledged;
  }

  /** The total number of operations so far, including those that received no response. */
  get operations(): number {
    return this.#operations;
  }

  /** The operations that received no response, in the order in which the clients gave up. */
  get unanswered(): readonly Unanswered[] {
    return this.#unanswered;
  }

  /** The highest latency among the operations that received a response. */
  get slowestMs(): number {
    return this.#slowestMs;
  }

  /** The history of operations on the shared codes. */
  get history(): readonly HistoryEvent<LinkInput, LinkOutput>[] {
    return this.#recorder.events;
  }

  async stop(): Promise<void> {
    this.#end.abort();
    await Promise.all(this.#clients);
  }

  /** Stops the clients, so that the clients of a failed test do not disturb the next test. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  /**
   * Checks the history, reads back every acknowledged link, and returns the violations. Call it only when the cluster
   * is healthy.
   */
  async problems(through: LinksTarget): Promise<readonly string[]> {
    const problems: string[] = [];
    const verdict = checkHistory(this.history, linkModel);
    if (verdict.verdict === 'not linearizable') problems.push(formatContradiction(verdict.firstImpossible));
    if (verdict.verdict === 'undecided')
      problems.push(`the checker could not decide whether the history of ${verdict.key} is linearizable`);
    const left = this.#acknowledged.values();
    const visitor = async (): Promise<void> => {
      for (const [code, url] of left) {
        const { status, location } = await visitWithRetry(through, code);
        if (status !== 302 || location !== url)
          problems.push(`${code} was acknowledged as ${url}, but now returns ${status} with location ${location}`);
      }
    };
    await Promise.all(Array.from({ length: visitsAtOnce }, visitor));
    return problems;
  }

  async #contend(client: number): Promise<void> {
    for (let i = 0; !this.#end.signal.aborted; i++) {
      const node = this.#nodes[(client + i) % this.#nodes.length];
      if (node === undefined) return;
      const hasResponse = await this.#recorder.record(client, this.#input(client, i), async (input) =>
        this.#call(node, input),
      );
      // Pause longer after a failure, because a dead node refuses connections immediately.
      await sleep(hasResponse ? this.#options.pauseMs : retryPauseMs);
    }
  }

  async #visit(client: number, node: LinksTarget): Promise<void> {
    while (!this.#end.signal.aborted) {
      const input = { f: 'get', key: this.#sharedCode() } as const;
      const hasResponse = await this.#recorder.record(client, input, async () => this.#call(node, input));
      await sleep(hasResponse ? this.#options.pauseMs : retryPauseMs);
    }
  }

  #sharedCode(): string {
    return `h${this.#generation}-${this.#round}-${Math.floor(Math.random() * codes)}`;
  }

  #input(client: number, i: number): LinkInput {
    // Switch to new codes periodically, because a deleted code can never be created again.
    this.#round = Math.floor(i / 40);
    const key = this.#sharedCode();
    const value = `https://example.com/${client}/${i}`;
    const draw = Math.random();
    if (draw < 0.3) return { f: 'create', key, value };
    if (draw < 0.5) return { f: 'update', key, value };
    if (draw < 0.54) return { f: 'delete', key };
    return Math.random() < this.#options.apiReads ? { f: 'get', key, through: 'api' } : { f: 'get', key };
  }

  async #create(client: number, node: LinksTarget): Promise<void> {
    for (let i = 0; !this.#end.signal.aborted; i++) {
      const code = `c${this.#generation}-${client}-${i}`;
      const url = `https://example.org/${code}`;
      const output = await this.#call(node, { f: 'create', key: code, value: url });
      if (output !== 'unknown' && output.result === 'ok') this.#acknowledged.push([code, url]);
      await sleep(output === 'unknown' ? retryPauseMs : this.#options.createPauseMs);
    }
  }

  /** Runs one operation. All attempts of a write count as one operation, because they share an idempotency key. */
  async #call(node: LinksTarget, input: LinkInput): Promise<LinkOutput | 'unknown'> {
    this.#operations++;
    const key = randomUUID();
    const isWrite = input.f !== 'get';
    const startMs = performance.now();
    let reason = '';
    for (;;) {
      const onUnknown = (text: string): void => void (reason = text);
      const output = await callLink(node, input, isWrite ? { 'idempotency-key': key } : {}, onUnknown);
      const tookMs = performance.now() - startMs;
      if (output !== 'unknown') {
        this.#slowestMs = Math.max(this.#slowestMs, tookMs);
        return output;
      }
      if (tookMs >= this.#options.retryMs) break;
      await sleep(retryPauseMs);
    }
    const kind = isWrite ? 'write' : 'redirect';
    this.#unanswered.push({ kind, at: new Date(), what: `${input.f} ${input.key}: ${reason}` });
    return 'unknown';
  }
}
