// SPDX-License-Identifier: Apache-2.0
// Records how a release applies the meta group's log entries: make-meta-effects.ts VERSION FILE. See compat/README.md.
import { hash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { constants, zstdCompressSync } from 'node:zlib';
import type { applyMetaCommand } from '../../node/src/core/cluster/apply-meta.ts';
import type { MetaCommand } from '../../node/src/core/cluster/meta-commands.ts';
import type { MetaState } from '../../node/src/core/cluster/meta-state.ts';
import { mapOf, nodeInfo } from '../../node/src/core/cluster/testing/maps.ts';
import { effectsOf, jsonText } from '../../node/src/engine/machines/testing/meta-effects.ts';
import type { MetaHistory } from '../../node/src/engine/machines/testing/meta-effects.ts';
import { releasedTree } from '../tools/released-tree.ts';
import { commitOf, isReleased, levelOf } from '../tools/releases.ts';
import { commandRound, raiseCommands } from './meta-commands.ts';
import type { Choose } from './meta-commands.ts';

const histories = 8;
/** The rounds of commands at each level, and at the release's own level. */
const rounds = { lower: 4, highest: 24 };
const dayMs = 86_400_000;
/** The times between two entries. They include short and long downtimes, and a clock that steps back. */
const elapsedMs = [...Array.from({ length: 24 }, () => 1000), 600_000, 2 * dayMs, 10 * dayMs, -120_000];

const [version, file] = process.argv.slice(2);
if (!isReleased(version) || file === undefined)
  throw new Error('usage: make-meta-effects.ts VERSION FILE (VERSION must be listed in compat/releases.json)');
const tree = await releasedTree(commitOf(version));
if ('missing' in tree) throw new Error(tree.missing);
const supported = levelOf(version);
const directory = pathToFileURL(join(tree.path, 'node/src/core/cluster')).href;
const release = {
  ...(await import(`${directory}/apply-meta.ts`)),
  ...(await import(`${directory}/meta-state.ts`)),
} as {
  readonly applyMetaCommand: typeof applyMetaCommand;
  readonly emptyMetaState: MetaState;
};
const recorded = JSON.stringify(Array.from({ length: histories }, (_, i) => record(i)));
writeFileSync(file, zstdCompressSync(recorded, { params: { [constants.ZSTD_c_compressionLevel]: 19 } }));

/** Forms a cluster, and takes it through the levels of the release. Every fourth history skips the lower ones. */
function record(history: number): MetaHistory {
  const pick = seededPick(history);
  const initial = history % 2 === 1 && supported >= 10 ? restoredState(history) : release.emptyMetaState;
  const entries: MetaHistory['entries'][number][] = [];
  let state = initial;
  let nowMs = Date.UTC(2026, 0);
  const apply = (commands: readonly MetaCommand[]): void => {
    const before = state;
    const results = commands.map((command) => {
      const outcome = release.applyMetaCommand(state, command, nowMs);
      state = outcome.state;
      return outcome.result;
    });
    const data = jsonText({ version: state.map?.version ?? 2, timeMs: nowMs, commands });
    entries.push({ data, effects: effectsOf(before, state, results) });
    nowMs += pick(elapsedMs);
  };
  apply([{ type: 'takeOperatorEpoch' }, initialize(history), initialize(history)]);
  for (let level = 1; level <= supported; level++) {
    if (history % 4 === 3 && level > 1 && level < supported) continue;
    if (level > 1) for (const command of raiseCommands(mapOf(state), level)) apply([command]);
    for (let round = 0; round < (level < supported ? rounds.lower : rounds.highest); round++) {
      for (const generate of commandRound(supported))
        apply([generate({ state, map: mapOf(state), level, supported, nowMs, pick })]);
    }
    // Random commands rarely drop a host of the default domain, or correct a time that the cluster has recorded.
    if (supported >= 4)
      apply([['dropped.example'], []].map((aliases) => ({ type: 'putDomain', domain: { name: 'default', aliases } })));
    if (supported < 9) continue;
    apply([{ type: 'recordTime', afterMs: state.map?.clock?.recordedMs, ranMs: 0 }]);
    nowMs = state.timeMs - 600_000;
    apply([{ type: 'correctClock', shardTimeMs: 0, offsetMs: state.map?.clock?.correction?.offsetMs ?? 0 }]);
  }
  return { initial: jsonText(initial), entries };
}

function initialize(history: number): MetaCommand {
  const founders = ['n0', 'n1', 'n2', 'n3'].slice(history % 2).map((id, i) => nodeInfo(id, ['a', 'b'][i % 2]));
  const policy = { shardReplicas: history % 3 === 0 ? 1 : 3, reuseDeadCodes: false };
  return { type: 'initialize', record: { clusterId: 'c', founders, initialShards: 2 + (history % 3), policy } };
}

/** Returns the state of a cluster that was restored at the first level, and that lost a domain. */
function restoredState(history: number): MetaState {
  const { state } = release.applyMetaCommand(release.emptyMetaState, initialize(history));
  const hostsToRetire = ['a.example', 'lost.example'].map((host) => ({ host, domain: 'a.example' }));
  return { ...state, map: { ...mapOf(state), hostsToRetire } };
}

function seededPick(seed: number): Choose {
  let count = 0;
  return <T>(choices: readonly T[]): T => {
    return choices[hash('sha256', `${seed} ${count++}`, 'buffer').readUInt32BE() % choices.length] as T;
  };
}
