// SPDX-License-Identifier: Apache-2.0
// A blocked link is a disabled link with the attribute `block`, which makes commands reject changes to it. Readers
// therefore need no check of their own. The attribute's value records the state that unblocking returns to.
import type { Link } from './link.ts';

const wasEnabled = 1;
const wasDisabled = 2;

/** Returns the link itself if it is already in the requested state. */
export function withBlock(link: Link, isBlocked: boolean): Link {
  if (isBlocked === (link.block !== undefined)) return link;
  if (isBlocked) return { ...link, disabled: true, block: link.disabled ? wasDisabled : wasEnabled };
  const { block, ...rest } = link;
  return { ...rest, disabled: block === wasDisabled };
}
