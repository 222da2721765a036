// SPDX-License-Identifier: Apache-2.0
// The steps by which a target shard takes chunks from the source of its split; see `core/lifecycle/division.ts`.
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes, copyBytes, emptyBytes } from '@shortlink/common/bytes.ts';
import { passField } from '../../../lifecycle/division.ts';
import { mergedFields } from '../../../lifecycle/merge-events.ts';
import { sumOf } from '../../../lifecycle/row-balance.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import { newGeneration } from '../../state/shard-state.ts';
import { numberProblem } from '../base/field-problems.ts';
import { lifecycleCommand, verdict } from '../lifecycle/lifecycle-command.ts';
import { putResult, readMerge } from '../lifecycle/merge-record.ts';

/** Begins the next pass, unless the copy of hot rows has begun. Those must be newer than every chunk. */
export interface Divide extends ValueOf<typeof divideCodec> {}
const divideCodec = commandCodec('divide', {
  pass: field.checked(passField, (pass) =>
    numberProblem('generations', pass.lastGeneration - pass.firstGeneration + 1, 1),
  ),
});

/** Like MERGED, for a slice. `end` is the first key of the next slice, if there is one. */
export interface Divided extends ValueOf<typeof dividedCodec> {}
const dividedCodec = commandCodec('divided', { ...mergedFields, end: field.optional(field.bytes) });

export const divide = lifecycleCommand<Divide>({
  ...divideCodec,
  number: 55,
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
  ...dividedCodec,
  number: 56,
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
