// SPDX-License-Identifier: Apache-2.0
// The stored form of a team.
import { hasFields, isListOf, isText } from '@shortlink/common/shape.ts';

export interface Team {
  readonly name: string;
  /** Users in any of these provider groups are members. */
  readonly groups: readonly string[];
  /** The creator IDs of further members: `user:ID`, or that of an API key. */
  readonly members: readonly string[];
}

export const isTeam = hasFields<Team>({ name: isText, groups: isListOf(isText), members: isListOf(isText) });
