// SPDX-License-Identifier: Apache-2.0
// The intended differences between earlier releases and this one in generated histories. See compat/README.md.
import { changedSince08 } from './changed-since-0.8.ts';
import type { ChangedHistory } from './histories/compare-releases.ts';

/** The causes for which generated histories have other results than on a release. */
export const changedHistories: readonly ChangedHistory[] = [
  ...changedSince08,
  // Differences from release 0.9 follow.
];
