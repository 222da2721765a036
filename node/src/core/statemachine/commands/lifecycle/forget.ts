// SPDX-License-Identifier: Apache-2.0
import { namesProblem, textsField } from '../../../lifecycle/fields-codec.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import { forgetObject } from './chunk-rows.ts';
import { lifecycleCommand, verdict } from './lifecycle-command.ts';

/** Removes the garbage records of objects that have been deleted from the object store (FORGET). */
export interface Forget extends ValueOf<typeof codec> {}
const codec = commandCodec('forget', { objects: field.checked(textsField, namesProblem) });

export const forget = lifecycleCommand<Forget>({
  ...codec,
  number: 16,
  apply(context, { objects }) {
    for (const name of objects) forgetObject(context, name);
    return verdict(undefined);
  },
});
