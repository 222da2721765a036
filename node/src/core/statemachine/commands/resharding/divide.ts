// SPDX-License-Identifier: Apache-2.0
// The steps by which a target shard takes chunks from the source of its split; see `core/lifecycle/division.ts`.
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes, copyBytes, emptyBytes } from '@shortlink/common/bytes.ts';
import { readPass, writePass } from '../../../lifecycle/division.ts';
import type { Pass } from '../../../lifecycle/division.ts';
import type { Merged } from '../../../lifecycle/merge-events.ts';
import { sumOf } from '../../../lifecycle/row-balance.ts';
import { readOptional, writeOptional } from '../../rows/wire-fields.ts';
import { newGeneration } from '../../state/shard-state.ts';
import { countProblem } from '../lifecycle/field-problems.ts';
import { lifecycleCommand, verdict } from '../lifecycle/lifecycle-command.ts';
import { putResult, readMerge } from '../lifecycle/merge-record.ts';
import { merged } from '../lifecycle/merged.ts';

/** Begins the next pass, unless the copy of hot rows has begun. Those must be newer than every chunk. */
export interface Divide {
  readonly type: 'divide';
  readonly pass: Pass;
}

/** Like MERGED, for a slice. `end` is the first key of the next slice, if there is one. */
export interface Divided extends Omit<Merged, 'type'> {
  readonly type: 'divided';
  readonly end: Uint8Array | undefined;
}

export const divide = lifecycleCommand<Divide>({
  number: 55,
  write: (writer, { pass }) => writePass(writer, pass),
  read: (reader) => ({ type: 'divide', pass: readPass(reader) }),
  problem: ({ pass }) => countProblem('generations', pass.lastGeneration - pass.firstGeneration + 1),
  apply({ state }, { pass }) {
    const { fill, division } = state;
    const isNext = division?.place === undefined && pass.firstGeneration === (division?.pass.lastGeneration ?? 0) + 1;
    if (fill?.length !== 0 || !isNext) return verdict('late');
    state.division = { pass, place: emptyBytes, sliceEnd: undefined, taken: division?.taken ?? sumOf([]) };
    state.chunkSetVersion += 1;
    state.generations = [newGeneration(pass.lastGeneration + 1)];
    return verdict(undefined);
  },
});

export const divided = lifecycleCommand<Divided>({
  number: 56,
  write(writer, command) {
    merged.write(writer, { ...command, type: 'merged' });
    writeOptional(writer, command.end, (end) => writer.bytes(end));
  },
  read: (reader) => ({ ...merged.read(reader), type: 'divided', end: readOptional(reader, () => reader.bytes()) }),
  problem: (command) => merged.problem({ ...command, type: 'merged' }),
  apply(context, command) {
    const { state } = context;
    const { outputs, end } = command;
    const pending = readMerge(context);
    if (state.division === undefined || pending?.id !== command.merge || pending.result !== undefined)
      return verdict('late');
    // CL-I9: the slices of a pass form one run, so their key ranges must not overlap.
    const place = defined(state.division.place, 'start of a slice');
    const isInOrder =
      compareBytes(place, outputs[0]?.firstKey ?? place) <= 0 &&
      (end === undefined || compareBytes(place, end) < 0) &&
      outputs.every(({ lastKey }, i) => {
        const next = outputs[i + 1]?.firstKey ?? end;
        return next === undefined || compareBytes(lastKey, next) < 0;
      });
    if (!isInOrder) return verdict('outOfRange');
    state.division = { ...state.division, sliceEnd: end && copyBytes(end) };
    putResult(context, pending, command);
    return verdict(undefined);
  },
});
