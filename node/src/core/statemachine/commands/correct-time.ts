// SPDX-License-Identifier: Apache-2.0
import { commandCodec } from '../rows/fields.ts';
import type { ValueOf } from '../rows/fields.ts';
import type { CommandSpec } from './base/command-spec.ts';
import { numberField } from './base/field-problems.ts';

/** Lowers shard time to the leader's clock, once for each correction in the cluster map. */
export interface CorrectTime extends ValueOf<typeof codec> {}
const codec = commandCodec('correctTime', {
  /** The offset in the cluster map. */
  offsetMs: numberField,
});

export const correctTime: CommandSpec<CorrectTime> = {
  ...codec,
  number: 90,
  rows: () => [],
  links: undefined,
  adds: () => undefined,
  routingKeys: () => [],
  coldCheck: undefined,
  apply({ state, entryTimeMs }, { offsetMs }) {
    const before = state.correction ?? { offsetMs: 0, epochOffsetMs: 0 };
    if (offsetMs <= before.offsetMs) return { kind: 'nothing' };
    // The target of a split or merge takes its time from its sources when it opens.
    const aheadMs = state.fill === undefined ? Math.max(0, state.timeMs - entryTimeMs) : 0;
    // T-I2: the sum of shard time and offset never decreases.
    const loweredMs = Math.min(aheadMs, offsetMs - before.offsetMs);
    state.timeMs -= loweredMs;
    state.correction = { offsetMs, epochOffsetMs: before.epochOffsetMs + loweredMs };
    state.generations = state.generations.map((one) => ({
      ...one,
      startedAtMs: Math.min(one.startedAtMs, state.timeMs),
    }));
    return { kind: 'nothing' };
  },
};
