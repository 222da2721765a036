// SPDX-License-Identifier: Apache-2.0
// Mutants that act on stale chunk state, for example because they omit a fence.
import type { ShardId } from '@shortlink/common/ids.ts';
import { decodeGenerationRecord } from '../../src/core/lifecycle/records-codec.ts';
import type { ColdLookupResult } from '../../src/core/statemachine/commands/base/cold-lookup.ts';
import type { Command } from '../../src/core/statemachine/commands/table.ts';
import { decodeEntry, encodeEntry } from '../../src/core/statemachine/entry-codec.ts';
import { generationRecordKey } from '../../src/core/statemachine/rows/keys.ts';
import type { ChunkWorkPorts, ChunkWorkSettings } from '../../src/engine/cold/open-chunk-work.ts';
import type { AppliedEntry, EntryResults } from '../../src/engine/machines/machine.ts';
import type { ShardMachine } from '../../src/engine/machines/shard-machine.ts';
import type { ColdTier } from '../../src/ports/cold-tier.ts';
import type { ProcessParts } from '../process/process-parts.ts';
import { chunkProfileOf } from '../run/chunk-profile.ts';
import type { Mutant } from '../run/mutant.ts';
import type { Profile } from '../run/profile.ts';
import { SimRandom } from '../world/sim-random.ts';
import { busyShard } from './base/profiles.ts';
import { changedEngine } from './changed-engine.ts';
import { commandsOf } from './request-commands.ts';

/** Higher than any chunk-set version in a run. */
const anyVersion = 2 ** 40;

/** Removes the fence, so that the results of the leader's cold lookups are never rejected as stale. */
function withoutFence(machine: ShardMachine): void {
  const apply = machine.apply.bind(machine);
  machine.apply = (entries, batch) =>
    apply(
      entries.map((applied) => withCommandsOf(applied, (all) => all.map(withoutVersion))),
      batch,
    );
}

function withoutVersion(command: Command): Command {
  if (command.type === 'createLinks')
    return command.coldVersion === undefined ? command : { ...command, coldVersion: anyVersion };
  if (command.type === 'kvBatch' || command.type === 'kvWrites')
    return { ...command, operations: command.operations.map(unfenced) };
  return 'cold' in command ? unfenced(command) : command;
}

function unfenced<T extends { readonly cold?: ColdLookupResult | undefined }>(one: T): T {
  return one.cold === undefined ? one : { ...one, cold: { ...one.cold, version: anyVersion } };
}

/**
 * Delays some responses from the cold tier, as a distant store would. Meanwhile, a generation may be sealed and
 * retired.
 */
function withSlowResponses(tier: ColdTier, { timers, random, clock }: ProcessParts): ColdTier {
  const delays = random.split('slow looks');
  return {
    query: async (query, timeoutMs) => {
      const deadlineMs = clock.monotonicMs() + timeoutMs;
      const response = await tier.query(query, timeoutMs);
      if (!delays.chance(0.2)) return response;
      const waitMs = Math.min(delays.between(800, 1_800), deadlineMs - clock.monotonicMs() - 100);
      await new Promise<void>((resolve) => {
        timers.after(Math.max(0, waitMs), resolve);
      });
      return response;
    },
  };
}

/** Shortens the lifetime of each generation to less than a second. */
function withShortGenerations(settings: ChunkWorkSettings): ChunkWorkSettings {
  const policy = { ...settings.policy, sealAfterBytes: 1, sealAfterMs: 1 };
  const merges = { ...settings.merges, policy: { ...settings.merges.policy, maxCandidates: 4 } };
  return { ...settings, policy, merges, roundMs: 30, restMs: 30, bytesPerSecond: 1_000_000 };
}

const replayAfterMs = 4_000;

/**
 * Runs many low-latency clients without faults. The clients switch keys often, because a key that is written constantly
 * stays hot and needs no fence. The object store never fails, because a single timeout would delay a generation's
 * retirement until after any concurrent lookup has finished.
 */
function withRotatingKeys(profile: Profile): Profile {
  const chunks = profile.chunks ?? chunkProfileOf(new SimRandom(1));
  const more = {
    delayUs: { least: 50, most: 500 },
    clients: 24,
    operationsPerKeySet: 30,
    hasFlakyStore: false,
    chunks,
  };
  return busyShard([], more)(profile);
}

/** Resubmits `exported` commands after a delay. This simulates a log replay that starts too early in the log. */
function replayed(ports: ChunkWorkPorts): ChunkWorkPorts {
  const { engine, timers } = ports;
  return {
    ...ports,
    engine: changedEngine(engine, {
      submit: (request, response) => {
        engine.submit(request, response);
        if (!commandsOf(request).some(({ type }) => type === 'exported')) return;
        timers.after(replayAfterMs, () => engine.submit(request, () => {}));
      },
    }),
  };
}

/**
 * Lets every exported object replace the generation's current object, even if the exported object was already
 * abandoned.
 */
function takesEveryExport(machine: ShardMachine, shard: ShardId, { store }: ProcessParts): void {
  const apply = machine.apply.bind(machine);
  const objectNow = (generation: number): string | undefined => {
    const record = store.get('state', generationRecordKey({ shard, slot: machine.slot }, generation));
    return record === undefined ? undefined : decodeGenerationRecord(record).object?.name;
  };
  const taken = (command: Command): readonly Command[] =>
    command.type === 'exported'
      ? [
          { type: 'forget', objects: [command.object.name] },
          { ...command, replaces: objectNow(command.generation) },
        ]
      : [command];
  machine.apply = (entries, batch) => {
    const commands = entries.map(({ entry: { type, data } }) =>
      type === 'normal' && data.length > 0 ? decodeEntry(data).commands : [],
    );
    const results = apply(
      entries.map((applied) => withCommandsOf(applied, (all) => all.flatMap(taken))),
      batch,
    );
    // Returns one result for each command of the original entry.
    return results.map((ofEntry, i) => {
      const requested = commands[i] ?? [];
      return ofEntry.length === requested.length ? ofEntry : lastOfEach(requested, ofEntry);
    });
  };
}

function lastOfEach(requested: readonly Command[], results: EntryResults): EntryResults {
  let next = 0;
  return requested.flatMap(({ type }) => {
    next += type === 'exported' ? 2 : 1;
    return results.slice(next - 1, next);
  });
}

function withCommandsOf(
  applied: AppliedEntry,
  change: (commands: readonly Command[]) => readonly Command[],
): AppliedEntry {
  const { entry } = applied;
  if (entry.type !== 'normal' || entry.data.length === 0) return applied;
  const content = decodeEntry(entry.data);
  return { ...applied, entry: { ...entry, data: encodeEntry({ ...content, commands: change(content.commands) }) } };
}

export const fenceMutants: readonly Mutant[] = [
  {
    name: 'no fence across tiers',
    knownFrom:
      'SlateDB #352, #1622: a process paused after a check, and then acted on the stale result (see "Existence checks across tiers" in docs/spec/chunk-lifecycle.md)',
    breaks: 'linearizability',
    alsoAccepts: ['unique codes', 'durability'],
    mutation: {
      alterMachine: withoutFence,
      coldTier: withSlowResponses,
      chunkSettings: withShortGenerations,
      profile: withRotatingKeys,
    },
  },
  {
    name: 'exports are applied again without a fence',
    likelySeed: 4,
    knownFrom: 'Redpanda #24574, #9618: metadata commands were replayed after recovery, and a segment was added twice',
    breaks: 'one object per generation',
    mutation: { alterMachine: takesEveryExport, chunkPorts: replayed },
  },
];
