// SPDX-License-Identifier: Apache-2.0
// Loads generated links with `shortlink import --into`, without a file of the links.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { assert } from '@shortlink/common/assert.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import { peakResidentBytesOf } from '../machine/memory.ts';
import { defaultBuild } from './build.ts';
import type { Build } from './build.ts';

interface LoadPlan {
  /** The URL of an empty object store. */
  readonly into: string;
  /** The lines of a CSV file, including the header, each with its line break. Every row must create a link. */
  readonly csv: Iterable<string>;
  /** Node options, as `option=value`. */
  readonly settings: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  readonly build?: Build | undefined;
}

export interface Loaded {
  readonly created: number;
  readonly shards: number;
  readonly chunkBytes: number;
  readonly seconds: number;
  readonly cpuSeconds: number;
  /** The highest resident memory of the command. */
  readonly peakBytes: number;
}

/** With these flags, the command reads its input once instead of copying it to a temporary file. */
const streamingFlags = ['--format', 'csv', '--encoding', 'utf-8', '--date-order', 'dmy', '--domain', 'default'];
const writeLength = 65_536;
const sampleMs = 100;

export async function bulkLoad({ into, csv, settings, env, build }: LoadPlan): Promise<Loaded> {
  const flags = [...streamingFlags, '--output', 'json', ...settings.flatMap((one) => ['--set', one])];
  const { program } = build ?? defaultBuild();
  const startMs = performance.now();
  const child = spawn(program, ['import', '-', '--into', into, ...flags], { env });
  child.stderr.pipe(process.stderr, { end: false });
  const usage = { cpuSeconds: 0, peakBytes: 0 };
  const sampler = setInterval(() => {
    usage.cpuSeconds = cpuSeconds([child.pid ?? 0]) ?? usage.cpuSeconds;
    usage.peakBytes = Math.max(usage.peakBytes, peakResidentBytesOf(child.pid ?? 0));
  }, sampleMs);
  const [out, log] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close'),
    // If the command fails, its message is more useful than the broken pipe.
    pipeline(joined(csv), child.stdin).catch((error: unknown) => assert(isBrokenPipe(error), String(error))),
  ]).finally(() => clearInterval(sampler));
  assert(child.exitCode === 0, `the import failed: ${out.slice(-500)}${log.slice(-500)}`);
  return {
    ...(JSON.parse(out) as Pick<Loaded, 'created' | 'shards' | 'chunkBytes'>),
    ...usage,
    seconds: (performance.now() - startMs) / 1000,
  };
}

function isBrokenPipe(error: unknown): boolean {
  return error instanceof Error && 'code' in error && /^(?:EPIPE|ERR_STREAM_PREMATURE_CLOSE)$/.test(String(error.code));
}

/** One write per line would cost more than the line's import. */
function* joined(lines: Iterable<string>): Generator<string> {
  let part = '';
  for (const line of lines) {
    part += line;
    if (part.length < writeLength) continue;
    yield part;
    part = '';
  }
  yield part;
}
