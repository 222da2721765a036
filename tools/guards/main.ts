// SPDX-License-Identifier: Apache-2.0
// Measures whether tests notice a disabled guard. It records which tests trigger each guard, and then runs those tests
// with one guard disabled at a time. Source files are never modified. See docs/testing.md.
import { parseArgs } from 'node:util';
import { readSource, sourceFiles } from './areas.ts';
import { findGuards, sample } from './guards.ts';
import type { Guard } from './guards.ts';
import type { RunJob } from './job.ts';
import { record } from './recording.ts';
import { TestWorker } from './test-worker.ts';
import { candidatesOf, judge } from './verdict.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    sample: { type: 'string', default: '1:50' },
    exclude: { type: 'string', multiple: true, default: [] },
    seconds: { type: 'string', default: '15' },
    list: { type: 'boolean', default: false },
    untriggered: { type: 'boolean', default: false },
  },
});

function draw(guards: readonly Guard[], text: string): Guard[] {
  const [, seed, count] = /^(\w+):(\d+)$/.exec(text) ?? [];
  if (seed === undefined) throw new Error(`The sample is "${text}", but it must be SEED:COUNT, such as 1:50`);
  return sample(guards, seed, Number(count));
}

function select(all: readonly Guard[]): Guard[] {
  if (positionals.length > 0)
    return all.filter(({ id, file }) => positionals.some((name) => id === name || file.startsWith(name)));
  let remaining = all;
  for (const text of values.exclude) {
    const excluded = draw(remaining, text);
    remaining = remaining.filter((guard) => !excluded.includes(guard));
  }
  return draw(remaining, values.sample);
}

function describe({ id, file, line, text }: Guard): string {
  return `${id} ${file}:${line} ${text.slice(0, 120)}`;
}

const all = sourceFiles().flatMap((file) => findGuards(file, readSource(file)));
const selected = select(all);
const worker = new TestWorker();
const run: RunJob = (job, timeoutMs) => worker.run(job, timeoutMs);
// The worker's exit handler stops Vitest even if it is in an endless loop.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

if (values.list) {
  for (const guard of selected) console.log(describe(guard));
} else if (values.untriggered) {
  const recording = await record(run);
  const untriggered = all.filter((guard) => candidatesOf(guard, recording).length === 0);
  for (const guard of untriggered) console.log(describe(guard));
  console.log(`No test triggers ${untriggered.length} of ${all.length} guards.`);
} else {
  const recording = await record(run);
  let caught = 0;
  for (const guard of selected) {
    const { outcome, detail } = await judge(guard, recording, run, Number(values.seconds) * 1000);
    if (outcome === 'caught') caught++;
    console.log(`${outcome} ${describe(guard)}\n    ${detail.replaceAll(/\s+/g, ' ').slice(0, 240)}`);
  }
  console.log(`The tests caught ${caught} of ${selected.length} disabled guards, selected from ${all.length}.`);
}
worker.stop();
