// SPDX-License-Identifier: Apache-2.0
// Records how a release applies log entries: make-effects.ts VERSION FILE. See compat/README.md.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { releasedTree } from './released-tree.ts';
import { commitOf, isReleased } from './releases.ts';

const histories = 48;
const seed = 1;
/** Idempotency keys are forgotten soon, or never. */
const windowsMs = [60, 1_000_000];

interface Entry {
  readonly data: Uint8Array;
}

interface Shard {
  windowMs: number;
  timeMs: number;
  readonly state: { confState: object; readonly stateHash: string };
  applyEntries(entries: readonly Entry[]): readonly object[];
  applyAll(...commands: readonly object[]): readonly object[];
  coldChecked(command: object): object;
  findExpired(nowMs: number): readonly object[];
  seal(): void;
}

interface Step {
  readonly elapsedMs: number;
  readonly seal: boolean;
  readonly retire: boolean;
  readonly merge: object | undefined;
  readonly commands: readonly object[];
}

interface Merges {
  begin(choice: object): Promise<void>;
  endDue(): void;
  repeatAll(): void;
}

/** What is used of the released state machine and its tests. A later release may have other paths. */
interface Release {
  readonly TestShard: new () => Shard;
  readonly OverlappingMerges: new (shard: Shard) => Merges;
  readonly coldHistory: object;
  readonly newestLevel: number;
  readonly appendStream: (name: string, texts: readonly string[]) => object;
  readonly changeStream: (name: string, action: string, fields: object) => object;
  readonly retireOldest: (shard: Shard) => void;
  readonly encodeResult: (result: object) => Uint8Array;
  readonly encodeShardState: (state: object) => Uint8Array;
  readonly sample: (
    arbitrary: object,
    options: { readonly numRuns: number; readonly seed: number },
  ) => readonly (readonly Step[])[];
}

const [version, file] = process.argv.slice(2);
if (!isReleased(version) || file === undefined)
  throw new Error('usage: make-effects.ts VERSION FILE, with a version of compat/releases.json');
const tree = await releasedTree(commitOf(version));
if ('missing' in tree) throw new Error(tree.missing);
const release = await load(tree.path);
const recorded = [];
for (const [i, steps] of release.sample(release.coldHistory, { numRuns: histories, seed }).entries())
  recorded.push(await record(steps, windowsMs[i % windowsMs.length] ?? 0));
writeFileSync(file, gzipSync(JSON.stringify(recorded), { level: 9 }));

async function load(path: string): Promise<Release> {
  const core = 'node/src/core/statemachine';
  const modules = [
    `${core}/testing/test-shard.ts`,
    `${core}/testing/overlapping-merges.ts`,
    `${core}/testing/histories.ts`,
    `${core}/testing/lifecycle.ts`,
    `${core}/testing/stream-commands.ts`,
    'common/src/levels.ts',
    `${core}/results/result-codec.ts`,
    `${core}/state/shard-state.ts`,
    'node_modules/fast-check/lib/fast-check.js',
  ];
  const loaded = await Promise.all(modules.map(async (one) => import(pathToFileURL(join(path, one)).href)));
  return Object.assign({}, ...loaded) as Release;
}

/** Does what the steps say with one replica, and notes each entry with its results and the state hash after it. */
async function record(steps: readonly Step[], windowMs: number): Promise<object> {
  const shard = new release.TestShard();
  shard.windowMs = windowMs;
  shard.state.confState = { ...shard.state.confState, voters: [1, 2, 3] };
  const entries: object[] = [];
  const apply = shard.applyEntries.bind(shard);
  shard.applyEntries = (given) => {
    const results = apply(given);
    const data = given.map((one) => hex(one.data));
    entries.push({ data, results: results.map((one) => hex(release.encodeResult(one))), hash: shard.state.stateHash });
    return results;
  };
  const merges = new release.OverlappingMerges(shard);
  shard.applyAll({ type: 'raiseLevel', to: release.newestLevel });
  for (const [i, { elapsedMs, seal, retire, merge, commands }] of steps.entries()) {
    shard.timeMs += elapsedMs;
    if (seal) shard.seal();
    if (retire) release.retireOldest(shard);
    if (merge !== undefined) await merges.begin(merge);
    merges.endDue();
    shard.applyAll(...commands.map((command) => shard.coldChecked(command)));
    shard.applyAll(shard.coldChecked(streamCommand(i)));
    shard.applyAll(...shard.findExpired(shard.timeMs));
    merges.repeatAll();
  }
  return { entries, state: hex(release.encodeShardState(shard.state)) };
}

function streamCommand(step: number): object {
  if (step % 3 < 2) return release.appendStream('log', ['a', `step ${step}`]);
  return release.changeStream('log', step % 9 === 8 ? 'delete' : 'trim', { number: step });
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
