// SPDX-License-Identifier: Apache-2.0
// Mutants that lose or repeat an audit log event.
import type { Mutant } from '../run/mutant.ts';
import { busyShard } from './base/profiles.ts';

const settings = { clients: 1, thinkMs: 2000, hasEvents: true };
const profile = busyShard(['crash', 'isolate'], settings);
const file = 'core/links/events/link-events.ts';

export const eventMutants: readonly Mutant[] = [
  {
    name: 'a transaction records no event',
    knownFrom: 'invariant EV-I1: every change to a link yields exactly one event',
    breaks: 'events once',
    source: [
      { file, from: 'spec.links === undefined', to: "spec.links === undefined || command.type === 'atomicChange'" },
    ],
    mutation: { profile },
  },
  {
    name: 'a retried change records its event again',
    knownFrom: 'invariant EV-I1: a command that changes no row yields no event',
    breaks: 'events once',
    source: [{ file, from: 'equalBytes(old, row)', to: 'false' }],
    mutation: { profile },
  },
  {
    name: 'the first change of a link writes no origin',
    knownFrom: 'invariant EV-I3: the event of a create survives the changes of its link',
    breaks: 'events once',
    source: [{ file, from: 'keepOrigin(context, command, fromUtf8(code), old);', to: '' }],
    mutation: { profile },
  },
  {
    name: 'a cursor of events is advanced past the newest event of a shard',
    knownFrom: 'invariant EV-I2: a consumer never skips an event, even if the shards have different clock times',
    breaks: 'events once',
    source: [{ file: 'services/admin/audit-log/read-round.ts', from: 'isCut ? end : last', to: 'end ?? last' }],
    mutation: { profile: busyShard(['clock drift', 'clock jump'], { ...settings, initialShards: 4 }) },
  },
];
