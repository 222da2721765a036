// SPDX-License-Identifier: Apache-2.0
// Uses the CLI and the HTTP API as a script does, and returns what such a script can rely on: exit codes, statuses and
// parsed output, without prose and without the values that differ in each run.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { follow } from '../../e2e/harness/links-api.ts';
import type { TestCluster } from '../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { readCsv } from '../../importer/src/formats/csv.ts';
import type { runCli } from '../../node/src/cli/testing/fake-io.ts';
import type { ImportFile } from './import-files.ts';

const unstableFields = new Set(['message', 'notices', 'warnings', 'detail', 'revision', 'createRevision', 'history']);
const dayMs = 86_400_000;

interface Output {
  readonly exitCode: number;
  readonly output: unknown;
}

export class Script {
  readonly node: TestNode;
  readonly #directory: string;
  readonly #runCli: typeof runCli;

  constructor(cluster: TestCluster, run: typeof runCli) {
    this.node = cluster.node(0);
    this.#directory = cluster.data;
    this.#runCli = run;
  }

  async cli(line: string, ...more: readonly string[]): Promise<Output> {
    const args = [...line.split(' '), ...more];
    const { exitCode, out, outBytes } = await this.#runCli(args, { SHORTLINK_API: this.node.api });
    return { exitCode, output: await parse(out + new TextDecoder('utf-8', { ignoreBOM: true }).decode(outBytes)) };
  }

  /** Returns the file that a command writes. */
  async file(line: string, name: string): Promise<Output> {
    const path = join(this.#directory, name);
    const { exitCode } = await this.cli(line, '--out', path);
    return { exitCode, output: await parse(readFileSync(path, 'utf8')) };
  }

  async http(path: string, init?: RequestInit): Promise<{ readonly status: number; readonly body: unknown }> {
    const response = await fetch(`${this.node.api}/api/v1/${path}`, init);
    // `text()` would hide a byte order mark.
    const text = Buffer.from(await response.arrayBuffer()).toString();
    const body = (await parse(text)) ?? text;
    // The title of a problem is prose too.
    return { status: response.status, body: response.ok ? body : { ...body, title: undefined } };
  }

  /** Imports a file twice, and returns both reports, the new links and the response to a visit of each. */
  async import(
    name: string,
    { content, flags = [] }: ImportFile,
  ): Promise<Record<'first' | 'repeated' | 'links', object>> {
    const path = join(this.#directory, name);
    writeFileSync(path, content);
    const before = new Set((await this.#links()).map(({ code }) => code));
    const first = await this.cli('import --output json', path, ...flags);
    const repeated = await this.cli('import --output json', path, ...flags);
    const created = (await this.#links()).filter(({ code }) => !before.has(code));
    const links = created.map(async (link) => {
      const { status, location } = await follow(this.node, `${link.code}?from=script`);
      return { ...link, visit: { status, location } };
    });
    return { first, repeated, links: await Promise.all(links) };
  }

  async visit(code: string, userAgent = 'curl/8'): Promise<object> {
    const response = await fetch(`${this.node.redirect}/${code}`, {
      redirect: 'manual',
      headers: { 'user-agent': userAgent },
    });
    await response.body?.cancel();
    return { status: response.status, location: response.headers.get('location') };
  }

  async #links(): Promise<readonly { readonly code: string }[]> {
    const { body } = await this.http('links:export');
    return (body as { readonly links: readonly { readonly code: string }[] }).links;
  }
}

/** Returns undefined for text that is meant for people. */
async function parse(text: string): Promise<unknown> {
  const lines = text.trimEnd().split(/\r?\n/);
  if (lines.length > 1 && lines.every((line) => /^\{.*\}$/.test(line))) return lines.map(parseJson);
  if (/^[[{]/.test(text)) return parseJson(text);
  return /^\uFEFF?(?:code|dimension|Long URL),/.test(text) ? parseCsv(lines) : undefined;
}

function parseJson(text: string): unknown {
  return JSON.parse(text, (name, value: unknown) => (unstableFields.has(name) ? undefined : withoutClock(value)));
}

/** Cells are keyed by position, so that a file may gain columns at its end. Statistics may also gain rows. */
async function parseCsv(lines: readonly string[]): Promise<object> {
  const rows: (readonly string[])[] = [];
  for await (const batch of readCsv([lines.map((text, i) => ({ number: i + 1, text }))], ','))
    rows.push(...batch.map(({ cells }) => cells));
  const hasByteOrderMark = lines.join('').startsWith('\uFEFF');
  if (rows[0]?.[0] !== 'dimension')
    return { hasByteOrderMark, rows: rows.map((cells) => Object.fromEntries(cells.map(withoutClock).entries())) };
  return {
    hasByteOrderMark,
    hasOnlyNumbers: rows.slice(1).every(([, , count = '']) => /^\d+$/.test(count)),
    counts: Object.fromEntries(rows.map(([dimension, name, count]) => [`${dimension},${name}`, count])),
  };
}

function withoutClock(value: unknown): unknown {
  const isNow = typeof value === 'string' && value.endsWith('Z') && Math.abs(Date.parse(value) - Date.now()) < dayMs;
  return isNow ? '(now)' : value;
}
