// SPDX-License-Identifier: Apache-2.0
import { fromHex, toHex } from '@shortlink/common/bytes.ts';
import { compareStateHash } from '../state/state-hash-marks.ts';
import { isStateHash } from '../state/state-hash.ts';
import type { CommandSpec } from './base/command-spec.ts';
import { numberProblem } from './base/field-problems.ts';

/**
 * Detects replicas that have diverged from the leader. The command carries the leader's state hash at an applied index.
 * A replica that recorded a different hash for that index stops serving (H-I8).
 */
export interface StateHashCheck {
  readonly type: 'stateHashCheck';
  readonly index: number;
  readonly hash: string;
}

export const stateHashCheck: CommandSpec<StateHashCheck> = {
  number: 8,
  write(writer, { index, hash }) {
    writer.varint(index).raw(fromHex(hash));
  },
  read: (reader) => ({ type: 'stateHashCheck', index: reader.varint(), hash: toHex(reader.raw(8)) }),
  problem: ({ index, hash }) =>
    numberProblem('index', index) ?? (isStateHash(hash) ? undefined : 'hash is not 16 hexadecimal digits'),
  rows: () => [],
  links: undefined,
  adds: () => undefined,
  routingKeys: () => [],
  coldCheck: undefined,
  apply: ({ tx }, command) => ({ kind: 'stateHash', verdict: compareStateHash(tx, command) }),
};
