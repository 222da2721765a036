// SPDX-License-Identifier: Apache-2.0
// Like `recordEvents`, but the entry's new links share a run (`rows/event-run.ts`) instead of having an event row each.
import type { RunPlace } from '../../rows/event-run.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { numberField } from '../base/field-problems.ts';
import { recordEvents, recordEventsFields } from './record-events.ts';

/** `codes` omits the links of the commands that can only add to a run. */
export interface RecordRuns extends ValueOf<typeof codec> {}
const codec = commandCodec('recordRuns', {
  ...recordEventsFields,
  /**
   * The place that the leader had reached. The keys of the entry's runs are known only when it is applied, so `rows`
   * cannot name them. Checkpoints and splits copy all runs from this place on instead.
   */
  from: field.struct({ positionMs: numberField, revision: numberField }),
});

export const recordRuns: CommandSpec<RecordRuns> = {
  ...codec,
  number: 78,
  rows: ({ id, keepMs, codes }) => recordEvents.rows({ type: 'recordEvents', id, keepMs, codes }),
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
