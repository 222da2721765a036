// SPDX-License-Identifier: Apache-2.0
// The stored form of a team.
import { isListOf, isObjectOf, isText } from '@shortlink/common/shape.ts';
import type { Checked } from '@shortlink/common/shape.ts';

export interface Team extends Checked<typeof isTeam> {}
export const isTeam = isObjectOf({
  name: isText,
  /** Users in any of these provider groups are members. */
  groups: isListOf(isText),
  /** The creator IDs of further members: `user:ID`, or that of an API key. */
  members: isListOf(isText),
});
