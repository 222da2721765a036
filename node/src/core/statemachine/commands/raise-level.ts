// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { firstLevel, newestLevel, releaseFor } from '@shortlink/common/levels.ts';
import type { CommandSpec } from './base/command-spec.ts';

/**
 * Raises the shard's feature level, so that all replicas switch formats and behaviour at the same log index. The leader
 * proposes this command only after the cluster's level has been raised, so every node can decode it.
 */
export interface RaiseLevel {
  readonly type: 'raiseLevel';
  readonly to: number;
}

export const raiseLevel: CommandSpec<RaiseLevel> = {
  number: 22,
  write: (writer, { to }) => void writer.varint(to),
  read: (reader) => ({ type: 'raiseLevel', to: reader.varint() }),
  problem: ({ to }) => (to > firstLevel ? undefined : `cannot raise the feature level to ${to}`),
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
