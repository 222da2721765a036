// SPDX-License-Identifier: Apache-2.0
// Like `recordEvents`, but the entry's new links share a run (`rows/event-run.ts`) instead of having an event row each.
import type { RunPlace } from '../../rows/event-run.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { numberProblem } from '../base/field-problems.ts';
import { recordEvents } from './record-events.ts';
import type { RecordEvents } from './record-events.ts';

/** `codes` omits the links of the commands that can only add to a run. */
export interface RecordRuns extends Pick<RecordEvents, 'id' | 'keepMs' | 'codes'> {
  readonly type: 'recordRuns';
  /**
   * The place that the leader had reached. The keys of the entry's runs are known only when it is applied, so `rows`
   * cannot name them. Checkpoints and splits copy all runs from this place on instead.
   */
  readonly from: RunPlace;
}

function asEvents({ id, keepMs, codes }: RecordRuns): RecordEvents {
  return { type: 'recordEvents', id, keepMs, codes };
}

export const recordRuns: CommandSpec<RecordRuns> = {
  number: 78,
  write(writer, command) {
    recordEvents.write(writer, asEvents(command));
    writer.varint(command.from.positionMs).varint(command.from.revision);
  },
  read: (reader) => ({
    ...recordEvents.read(reader),
    type: 'recordRuns',
    from: { positionMs: reader.varint(), revision: reader.varint() },
  }),
  problem: (command) =>
    recordEvents.problem(asEvents(command)) ??
    numberProblem('positionMs', command.from.positionMs) ??
    numberProblem('revision', command.from.revision),
  rows: (command) => recordEvents.rows(asEvents(command)),
  links: undefined,
  adds: () => undefined,
  routingKeys: () => [],
  coldCheck: undefined,
  apply: () => ({ kind: 'nothing' }),
};

/** Returns the earlier of two places. A new leader may have applied less of the log than its predecessor. */
export function earlierPlace(known: RunPlace | undefined, place: RunPlace): RunPlace {
  if (known === undefined) return place;
  return (place.positionMs - known.positionMs || place.revision - known.revision) < 0 ? place : known;
}
