// SPDX-License-Identifier: Apache-2.0
// Mutants of a shard's state machine.
import type { Mutant } from '../run/mutant.ts';
import { busyShard } from './base/profiles.ts';

export const stateMutants: readonly Mutant[] = [
  {
    name: 'an entry does not see the writes of earlier entries in its batch',
    knownFrom: 'invariant S-I1: the resulting rows do not depend on how entries are batched',
    breaks: 'equal states',
    source: [
      { file: 'core/statemachine/state/state-tx.ts', from: 'row.value = value;', to: '' },
      { file: 'core/statemachine/state/state-tx.ts', from: 'row.value === value', to: 'true' },
    ],
    mutation: { profile: busyShard(['crash']) },
  },
  {
    name: 'a random code is assumed to be free',
    knownFrom: 'invariant S-I4: when many clients create a link with the same code, one succeeds',
    breaks: 'unique codes',
    source: [
      {
        file: 'core/links/commands/create-link.ts',
        from: 'const isFree =',
        to: 'const isFree = command.generated ||',
      },
      // Shrink the code space, so that collisions occur within seconds.
      { file: 'core/links/codes/code-space.ts', from: 'return draw % bound;', to: 'return draw % 256;' },
    ],
    mutation: { profile: busyShard([]) },
  },
];
