// SPDX-License-Identifier: Apache-2.0
import type { Link } from '../../../core/links/rows/link.ts';
import { targetCodeOf } from '../../links/aliases/alias-targets.ts';

/** Returns the code of an alias's target, or the link's own code if it is not an alias. */
export function finalCodeOf(link: Link): string {
  return targetCodeOf(link) ?? link.code;
}
