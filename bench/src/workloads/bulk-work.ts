// SPDX-License-Identifier: Apache-2.0
// The work that a user waits for when moving in or out: an import, the search index, exports and a repeated import.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { assert, defined } from '@shortlink/common/assert.ts';
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { codeOf, zipfWord } from '../shortlink/numbered-links.ts';
import { generatedUrls } from '../urls/generated-urls.ts';

export interface BulkPlan {
  readonly node: TestNode;
  /** Receives the imported and exported files. */
  readonly directory: string;
  readonly links: number;
  /** Additional environment variables of the commands. */
  readonly env: Readonly<Record<string, string>>;
}

export interface FinishedCommand {
  readonly pid: number;
  readonly stderr: string;
}

export interface BulkStep {
  readonly name: string;
  /** Resolves to undefined if the step runs no command. */
  readonly run: () => Promise<FinishedCommand | undefined>;
}

const seed = 93;
const pollMs = 250;
const indexTimeoutMs = 3_600_000;

/** Writes the file to import, and returns the steps. They must run in this order, on an empty cluster. */
export async function bulkSteps(plan: BulkPlan): Promise<BulkStep[]> {
  const { node, directory, links } = plan;
  const input = join(directory, 'links.csv');
  await pipeline(variedCsv(links), createWriteStream(input));
  const exportTo = async (name: string): Promise<FinishedCommand> =>
    runCommand(plan, ['export', '--out', join(directory, name)], `exported ${links} links`);
  return [
    { name: 'CSV import', run: async () => runCommand(plan, ['import', input], `${links} created`) },
    { name: 'search index', run: async () => untilIndexed(node) },
    { name: 'CSV export', run: async () => exportTo('export.csv') },
    { name: 'NDJSON export', run: async () => exportTo('export.ndjson') },
    { name: 'repeated import', run: async () => runCommand(plan, ['import', input], `${links} exists`) },
  ];
}

/** Yields the lines of a file in which cells are sometimes empty, quoted or not ASCII. */
export function* variedCsv(links: number): Generator<string> {
  const random = seededRandom(seed);
  const urls = generatedUrls();
  const words = (most: number): string[] =>
    Array.from({ length: Math.floor(random() * (most + 1)) }, () => zipfWord(random()));
  const cell = (value: string): string => (value.includes(',') ? `"${value}"` : value);
  yield 'Code,Long URL,Title,Tags,Created,Clicks\n';
  for (let i = 0; i < links; i++) {
    const title = words(6).join(random() < 0.1 ? ', für ' : ' ');
    const tags = words(3).map((word) => word.slice(0, 3));
    const created = new Date(Date.UTC(2018, 0) + Math.floor(random() * 2e8) * 1000).toISOString();
    const clicks = Math.floor(1000 ** random()) - 1;
    yield `${codeOf(i)},${urls.next().value},${cell(title)},${cell(tags.join(','))},${created},${clicks}\n`;
  }
}

async function runCommand({ node, env }: BulkPlan, args: string[], expected: string): Promise<FinishedCommand> {
  const child = spawn(node.program, args, {
    env: { ...process.env, ...env, SHORTLINK_LOGIN_FILE: '', SHORTLINK_API: node.api },
  });
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  const output = `${stdout}${stderr}`;
  assert(output.includes(expected), `${args[0]} did not report "${expected}": ${output.slice(-1000)}`);
  return { pid: defined(child.pid, 'the process ID'), stderr };
}

/** The first search starts the build. */
async function untilIndexed(node: TestNode): Promise<undefined> {
  const deadlineMs = performance.now() + indexTimeoutMs;
  while (performance.now() < deadlineMs) {
    const response = await fetch(`${node.api}/api/v1/links:search?limit=1`);
    if (((await response.json()) as { readonly complete?: boolean }).complete === true) return undefined;
    await sleep(pollMs);
  }
  throw new Error(`the search index was still incomplete after ${indexTimeoutMs} ms`);
}
