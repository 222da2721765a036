// SPDX-License-Identifier: Apache-2.0
// Feeds malformed inputs to a parser, and reports every input that breaks the parser.
import { toHex } from '@shortlink/common/bytes.ts';
import { hashText, SimRandom } from '../node/sim/world/sim-random.ts';
import type { Target } from './base/target.ts';
import { mutate } from './mutate.ts';
import { allowSteps, ranOutOfSteps } from './steps.ts';

/**
 * The default number of loop iterations that a parser may run for one input. A linear-time parser stays far below this
 * limit.
 */
const usualSteps = 200_000;
const stepsPerByte = 2_000;
const heapMaxBytes = 64 * 1024 * 1024;

export interface Fault {
  readonly target: string;
  /** The seed that reproduces the input. */
  readonly seed: number;
  readonly message: string;
  readonly input: Uint8Array;
}

/** Tries the input generated from this seed, and returns the fault that it triggers, if any. */
export async function tryInput(target: Target, seed: number): Promise<Fault | undefined> {
  const random = new SimRandom(hashText(target.name) * 0x10_0000 + seed);
  const changed = mutate(random, target.samples);
  const input = target.seal !== undefined && random.chance(0.8) ? target.seal(changed) : changed;
  const message = await problemOf(target, input);
  return message === undefined ? undefined : { target: target.name, seed, message, input };
}

async function problemOf(
  { parse, errors, steps = usualSteps }: Target,
  input: Uint8Array,
): Promise<string | undefined> {
  // Pass a copy, because the parser may return a view of its input.
  const copy = input.slice();
  const before = process.memoryUsage();
  let problem: string | undefined;
  allowSteps(steps + stepsPerByte * input.length);
  try {
    const result = parse(copy);
    if (result instanceof Promise) await result;
  } catch (error) {
    const name = error instanceof Error ? error.name : typeof error;
    if (!errors.includes(name)) problem = error instanceof Error ? (error.stack ?? error.message) : String(error);
  }
  const isEndless = ranOutOfSteps();
  allowSteps(Infinity);
  if (isEndless) return 'the parser exceeded the step limit';
  const after = process.memoryUsage();
  const grownBytes = after.heapUsed + after.arrayBuffers - before.heapUsed - before.arrayBuffers;
  if (grownBytes > heapMaxBytes) return `the parser allocated ${Math.round(grownBytes / 1024 / 1024)} MiB of memory`;
  return problem;
}

export function describeFault({ target, seed, message, input }: Fault): string {
  const hex = toHex(input.subarray(0, 4096));
  const rest = input.length > 4096 ? `… (${input.length} bytes)` : '';
  return `FAULT in ${target}: ${message}\n  input: ${hex}${rest}\n  replay: npm run -s fuzz -- --seed ${seed} ${target}\n`;
}
