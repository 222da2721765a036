// SPDX-License-Identifier: Apache-2.0
// Records how a release applies log entries: make-effects.ts VERSION FILE. See compat/README.md.
import { writeFileSync } from 'node:fs';
import { constants, zstdCompressSync } from 'node:zlib';
import { featureCommands, inheritCommands, withExtension } from './feature-commands.ts';
import { loadRelease } from './released-machine.ts';
import type { Command, Shard, Step } from './released-machine.ts';
import { releasedTree } from './released-tree.ts';
import { commitOf, isReleased } from './releases.ts';

const plainHistories = 48;
const splitHistories = 16;
/**
 * Two idempotency windows: a short window in which keys expire quickly, and a long window that outlasts every history.
 */
const windowsMs = [60, 1_000_000];

/** A replica that records each entry with its results and the resulting state hash. */
interface Recording {
  readonly shard: Shard;
  finish(): object;
}

const [version, file] = process.argv.slice(2);
if (!isReleased(version) || file === undefined)
  throw new Error('usage: make-effects.ts VERSION FILE (VERSION must be listed in compat/releases.json)');
const tree = await releasedTree(commitOf(version));
if ('missing' in tree) throw new Error(tree.missing);
const release = await loadRelease(tree.path);
const recorded = [];
for (const [i, steps] of release.sample(release.coldHistory, { numRuns: plainHistories, seed: 1 }).entries()) {
  const recording = startRecording(i);
  await run(recording.shard, steps, ({ commands }) => commands);
  recorded.push(recording.finish());
}
for (const [i, steps] of release.sample(release.coldHistory, { numRuns: splitHistories, seed: 2 }).entries())
  recorded.push(...(await recordSplit(steps, i)));
writeFileSync(
  file,
  zstdCompressSync(JSON.stringify(recorded), { params: { [constants.ZSTD_c_compressionLevel]: 19 } }),
);

/**
 * Runs the steps on a source shard, with additional commands from feature levels 4 to 12. Then copies that shard into a target
 * shard, and runs the steps again on the target.
 */
async function recordSplit(steps: readonly Step[], history: number): Promise<object[]> {
  let n = history * 100;
  const random = { bytes: (length: number) => Uint8Array.from({ length }, (_, i) => n >> (8 * (i % 2))) };
  const withFeatures = ({ commands }: Step, shard: Shard): readonly Command[] => {
    const extended = commands.map((command) => withExtension(release, command, n++));
    const all = [...extended, ...featureCommands(release, shard, n++)].map(release.withDestinations);
    const settings = { keepMs: windowsMs[history % 2] ?? 0, hasDestinations: history % 4 > 1 };
    return history % 4 === 0 ? all : release.withEvents(all, settings, random);
  };
  const source = startRecording(history);
  await run(source.shard, steps, withFeatures);
  for (const holdsHotRows of [false, true, false]) source.shard.applyAll({ type: 'pin', resharding: 2, holdsHotRows });
  for (const [type, resharding] of [['close', 2] as const, ['reopen', 2] as const, ['close', 4] as const])
    source.shard.applyAll({ type, resharding }, release.appendStream('log', [type]));

  const target = startRecording(history, release.targetShardState);
  target.shard.timeMs = source.shard.timeMs;
  if (history % 2 === 1) dividePass(target.shard);
  for (const command of inheritCommands(release, source.shard)) target.shard.applyAll(command);
  await run(target.shard, steps, withFeatures);
  return [source.finish(), target.finish()];
}

/** Takes a target shard through one pass of a division, in two slices that keep no rows. */
function dividePass(shard: Shard): void {
  shard.applyAll({ type: 'divide', pass: { firstGeneration: 1, lastGeneration: 3, sourceVersion: 9, headsAsOfMs: 5 } });
  const placement = { ringEpoch: 1, nodes: ['n1', 'n2'], redundancy: 2 };
  for (const end of [Uint8Array.of(1, 109), undefined]) {
    const merge = shard.state.appliedIndex + 1;
    shard.applyAll({ type: 'merge', node: 'n1', inputs: ['x'], chunkSetVersion: shard.state.chunkSetVersion });
    shard.applyAll({ type: 'divided', merge, outputs: [], dropped: release.sumOf([]), end });
    for (const steps of [2, 1]) shard.applyAll({ type: 'verifying', merge, node: 'n2', steps });
    shard.applyAll({ type: 'replace', merge, node: 'n2', placement });
  }
}

function startRecording(history: number, initialFields?: object): Recording {
  const shard = new release.TestShard();
  shard.windowMs = windowsMs[history % windowsMs.length] ?? 0;
  Object.assign(shard.state, initialFields);
  const initial = initialFields && hex(release.encodeShardState(shard.state));
  shard.state.confState = { ...shard.state.confState, voters: [1, 2, 3] };
  const entries: object[] = [];
  const apply = shard.applyEntries.bind(shard);
  shard.applyEntries = (plain) => {
    const given =
      history % 5 === 4 && entries.length > 0 ? plain.map((one) => withWrongClock(one, history % 2 === 1)) : plain;
    const results = apply(given);
    const data = given.map((one) => hex(one.data));
    entries.push({ data, results: results.map((one) => hex(release.encodeResult(one))), hash: shard.state.stateHash });
    return results;
  };
  return { shard, finish: () => ({ initial, entries, state: hex(release.encodeShardState(shard.state)) }) };
}

/**
 * Holds retention, optionally except for links, and dates each correction before shard time, so that the correction
 * lowers that time.
 */
function withWrongClock(entry: { readonly data: Uint8Array }, expiresLinks: boolean): { readonly data: Uint8Array } {
  const content = release.decodeEntry(entry.data);
  const behindMs = content.commands.some(({ type }) => type === 'correctTime') ? 50 : 0;
  const times = { timeMs: content.timeMs - behindMs, heldAtMs: content.timeMs - 200, expiresLinks };
  return { ...entry, data: release.encodeEntry({ ...content, ...times }) };
}

async function run(
  shard: Shard,
  steps: readonly Step[],
  commandsOf: (step: Step, shard: Shard) => readonly Command[],
): Promise<void> {
  const merges = new release.OverlappingMerges(shard);
  shard.applyAll({ type: 'raiseLevel', to: release.newestLevel });
  for (const [i, step] of steps.entries()) {
    shard.timeMs += step.elapsedMs;
    if (step.seal) shard.seal();
    if (step.retire) release.retireOldest(shard);
    if (step.merge !== undefined) await merges.begin(step.merge);
    merges.endDue();
    shard.applyAll(...commandsOf(step, shard).map((command) => shard.coldChecked(command)));
    shard.applyAll(shard.coldChecked(streamCommand(i)));
    shard.applyAll(...shard.findExpired(shard.timeMs));
    merges.repeatAll();
  }
}

function streamCommand(step: number): Command {
  if (step % 3 < 2) return release.appendStream('log', ['a', `step ${step}`]);
  return release.changeStream('log', step % 9 === 8 ? 'delete' : 'trim', { number: step });
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
