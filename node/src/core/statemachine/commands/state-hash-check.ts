// SPDX-License-Identifier: Apache-2.0
import { commandCodec } from '../rows/fields.ts';
import type { ValueOf } from '../rows/fields.ts';
import { compareStateHash, hashField } from '../state/state-hash-marks.ts';
import type { CommandSpec } from './base/command-spec.ts';
import { numberField } from './base/field-problems.ts';

/**
 * Detects replicas that have diverged from the leader. The command carries the leader's state hash at an applied index.
 * A replica that recorded a different hash for that index stops serving (H-I8).
 */
export interface StateHashCheck extends ValueOf<typeof codec> {}
const codec = commandCodec('stateHashCheck', { index: numberField, hash: hashField });

export const stateHashCheck: CommandSpec<StateHashCheck> = {
  ...codec,
  number: 8,
  rows: () => [],
  links: undefined,
  adds: () => undefined,
  routingKeys: () => [],
  coldCheck: undefined,
  apply: ({ tx }, command) => ({ kind: 'stateHash', verdict: compareStateHash(tx, command) }),
};
