// SPDX-License-Identifier: Apache-2.0
import type { Random } from '@shortlink/common/random.ts';
import type { Command } from '../statemachine/commands/table.ts';
import { eventRunLevel } from '../statemachine/rows/event-run.ts';
import type { HotTier } from '../statemachine/state/generations.ts';
import type { ShardState } from '../statemachine/state/shard-state.ts';
import { withEvents, withRuns } from './events/link-events.ts';
import { ownersNote } from './reads/link-owners.ts';

interface AnnotationContext {
  readonly tier: HotTier;
  readonly state: Pick<ShardState, 'level' | 'timeMs' | 'correction' | 'revision'>;
  /** The last log index that `tier` reflects. */
  readonly seenIndex: number;
  readonly eventsKeepMs: number;
  /** Added to the retention of every event, after a correction of the time. */
  readonly eventExtensionMs?: number;
  readonly random: Pick<Random, 'bytes'>;
}

/**
 * Adds the leader's own commands to those of an entry: a note with the owners of the links that may change, because
 * tombstones store no owner, and the command that records events.
 */
export function annotateCommands(given: readonly Command[], context: AnnotationContext): readonly Command[] {
  const { tier, state, seenIndex, eventsKeepMs, eventExtensionMs = 0, random } = context;
  const commands = withLongerRetention(given, eventExtensionMs);
  const note = ownersNote(commands, tier, seenIndex);
  const noted: readonly Command[] = note === undefined ? commands : [...commands, note];
  if (eventsKeepMs === 0) return noted;
  const keepMs = eventsKeepMs + eventExtensionMs;
  if (state.level < eventRunLevel) return withEvents(noted, { keepMs, hasDestinations: true }, random);
  const from = { positionMs: state.timeMs + (state.correction?.offsetMs ?? 0), revision: state.revision };
  return withRuns(noted, { keepMs, from }, random);
}

function withLongerRetention(commands: readonly Command[], extensionMs: number): readonly Command[] {
  if (extensionMs === 0) return commands;
  return commands.map((one) => {
    if (one.type === 'appendEvent') return { ...one, keepMs: one.keepMs + extensionMs };
    if (one.type !== 'appendClicks' || one.events === undefined) return one;
    return { ...one, events: { ...one.events, keepMs: one.events.keepMs + extensionMs } };
  });
}
