// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { freePort } from './ports.ts';
import type { PrometheusPrograms } from './prometheus-programs.ts';
import { eventually } from './wait.ts';

/** An address that Prometheus scrapes, and the labels that Prometheus adds to the scraped series. */
export interface ScrapeTarget {
  /** The host:port that serves /metrics. */
  readonly address: string;
  readonly labels: Readonly<Record<string, string>>;
}

export interface PrometheusOptions {
  readonly programs: PrometheusPrograms;
  readonly targets: readonly ScrapeTarget[];
  /** File with the rules that Prometheus evaluates. */
  readonly rulesFile: string;
  /** The scrape interval, which is also the scrape timeout. Defaults to `1s`. */
  readonly interval?: string;
}

export interface QueryResult {
  readonly series: number;
  /** The server's error message; undefined when the query is valid. */
  readonly error: string | undefined;
}

export interface TimeRange {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs: number;
}

interface QueryResponse {
  readonly error?: string;
  readonly data?: { readonly result: readonly { readonly metric: Readonly<Record<string, string>> }[] };
}

/** A real Prometheus server on the loopback interface. */
export class PrometheusServer implements AsyncDisposable {
  readonly #directory: string;
  readonly #url: string;
  readonly #child: ChildProcess;
  #output = '';

  private constructor(directory: string, address: string, program: string) {
    this.#directory = directory;
    this.#url = `http://${address}`;
    const args = [
      `--config.file=${join(directory, 'prometheus.yaml')}`,
      `--storage.tsdb.path=${join(directory, 'data')}`,
      `--web.listen-address=${address}`,
      '--log.level=warn',
    ];
    this.#child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [this.#child.stdout, this.#child.stderr])
      stream?.on('data', (chunk: Buffer) => (this.#output += chunk.toString()));
  }

  /** Starts Prometheus and resolves once it serves queries. */
  static async start({ programs, targets, rulesFile, interval = '1s' }: PrometheusOptions): Promise<PrometheusServer> {
    const directory = mkdtempSync(join(tmpdir(), 'shortlink-prometheus-'));
    const configs = targets.map(({ address, labels }) => ({ targets: [address], labels }));
    const config = {
      global: { scrape_interval: interval, evaluation_interval: interval },
      rule_files: [rulesFile],
      scrape_configs: [{ job_name: 'shortlink', static_configs: configs }],
    };
    writeFileSync(join(directory, 'prometheus.yaml'), stringify(config));
    const server = new PrometheusServer(directory, `127.0.0.1:${await freePort()}`, programs.prometheus);
    try {
      await eventually('Prometheus to respond', async () => server.#isReady());
    } catch (cause) {
      await server[Symbol.asyncDispose]();
      throw new Error(`Prometheus did not start:\n${server.#output}`, { cause });
    }
    return server;
  }

  /** Evaluates an expression at `time`, which defaults to the current time. */
  async query(expression: string, time?: Date): Promise<QueryResult> {
    const { data, error } = await this.#evaluate(expression, time);
    return { series: data?.result.length ?? 0, error };
  }

  /** Returns the labels of each series that an expression yields. */
  async labels(expression: string, time?: Date): Promise<readonly Readonly<Record<string, string>>[]> {
    const { data, error } = await this.#evaluate(expression, time);
    if (data === undefined) throw new Error(`Prometheus rejected ${expression}: ${error}`);
    return data.result.map(({ metric }) => metric);
  }

  /** Returns each series with its samples, as Prometheus's API does. */
  async samples(query: string, { fromMs, toMs, stepMs }: TimeRange): Promise<readonly object[]> {
    const range = { start: String(fromMs / 1000), end: String(toMs / 1000), step: String(stepMs / 1000) };
    const { data, error } = await this.#post('query_range', { query, ...range });
    if (data === undefined) throw new Error(`Prometheus rejected ${query}: ${error}`);
    return data.result;
  }

  /** Returns the sorted names of the alerts that were pending or firing at `time`. */
  async alerts(time: Date): Promise<readonly string[]> {
    const series = await this.labels('count by (alertname) (ALERTS)', time);
    return series.flatMap(({ alertname }) => alertname ?? []).toSorted();
  }

  /**
   * Waits for a period in which every scrape succeeds, and returns an instant in that period. The instant is later than
   * the start of this call. `targets` is the number of scrape targets, and `meanwhile` is called repeatedly during the
   * wait.
   *
   * The wait is needed because a scrape fails if it takes longer than the scrape interval. The target's series are then
   * missing until the next scrape.
   */
  async wellScrapedInstant(targets: number, meanwhile: () => Promise<unknown>): Promise<Date> {
    // Require successful scrapes during the 4 s before the instant, so that the rules have seen the data. Also require
    // them during the 2 s after the instant, to prove that no failing scrape was in progress.
    const afterMs = 2000;
    const expression = 'min_over_time(up[6s]) == 1 and count_over_time(up[6s]) >= 5';
    const earliestMs = Date.now() + 4000;
    let timeMs = 0;
    const isFound = async (): Promise<boolean> => {
      await meanwhile();
      timeMs = Date.now() - afterMs;
      return timeMs >= earliestMs && (await this.query(expression, new Date(timeMs + afterMs))).series === targets;
    };
    await eventually('6 s without a failed scrape', isFound, 60_000);
    return new Date(timeMs);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#child.exitCode === null && this.#child.kill('SIGTERM'))
      await new Promise((resolve) => this.#child.once('exit', resolve));
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #evaluate(query: string, time: Date | undefined): Promise<QueryResponse> {
    return this.#post('query', time === undefined ? { query } : { query, time: time.toISOString() });
  }

  async #post(endpoint: string, parameters: Readonly<Record<string, string>>): Promise<QueryResponse> {
    const response = await fetch(`${this.#url}/api/v1/${endpoint}`, {
      method: 'POST',
      body: new URLSearchParams(parameters),
      signal: AbortSignal.timeout(10_000),
    });
    return (await response.json()) as QueryResponse;
  }

  async #isReady(): Promise<boolean> {
    try {
      return (await fetch(`${this.#url}/-/ready`, { signal: AbortSignal.timeout(2000) })).ok;
    } catch {
      return false;
    }
  }
}
