// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { firstLevel, newestLevel, releaseFor } from '@shortlink/common/levels.ts';
import { commandCodec, field } from '../rows/fields.ts';
import type { ValueOf } from '../rows/fields.ts';
import type { CommandSpec } from './base/command-spec.ts';

/**
 * Raises the shard's feature level, so that all replicas switch formats and behaviour at the same log index. The leader
 * proposes this command only after the cluster's level has been raised, so every node can decode it.
 */
export interface RaiseLevel extends ValueOf<typeof codec> {}
const codec = commandCodec('raiseLevel', {
  to: field.checked(field.varint, (to) => (to > firstLevel ? undefined : `cannot raise the feature level to ${to}`)),
});

export const raiseLevel: CommandSpec<RaiseLevel> = {
  ...codec,
  number: 22,
  rows: () => [],
  links: undefined,
  adds: () => undefined,
  routingKeys: () => [],
  coldCheck: undefined,
  apply({ state }, { to }) {
    assert(to <= newestLevel, `the shard was raised to level ${to}: this node needs ${releaseFor(to)}`);
    state.level = Math.max(state.level, to);
    return { kind: 'nothing' };
  },
};
