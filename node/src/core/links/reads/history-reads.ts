// SPDX-License-Identifier: Apache-2.0
// Specifies the reads of a link's history and of the trash.
import type { ReadSpec } from '../../statemachine/reads/base/read-spec.ts';
import { readCodecs } from '../../statemachine/reads/base/reads.ts';
import type { ReadOpOf } from '../../statemachine/reads/base/reads.ts';
import { linkSuffix } from '../../statemachine/rows/keys.ts';
import { listTrash, readHistory } from './read-history.ts';

export const linkHistoryRead: ReadSpec<ReadOpOf<'linkHistory'>> = {
  ...readCodecs.linkHistory,
  revealedLink: ({ code }) => ({ code }),
  routingKey: ({ code }) => linkSuffix(code),
  execute: ({ code }, tiers, { state }) => readHistory(tiers, code, state.timeMs),
};

export const trashRead: ReadSpec<ReadOpOf<'trash'>> = {
  ...readCodecs.trash,
  revealedLink: () => 'any',
  execute: (operation, tiers, { state }) => listTrash(tiers, operation, state.timeMs),
};
