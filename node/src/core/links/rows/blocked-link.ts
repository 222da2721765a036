// SPDX-License-Identifier: Apache-2.0
// A blocked link is a disabled link with the attribute `block`, which makes commands reject changes to it. Readers
// therefore need no check of their own. The attribute's value records the state that unblocking returns to.
// `blockCause` records why the link was blocked. A block may have none, for example if it was imported.
import type { Link } from './link.ts';

const wasEnabled = 1;
const wasDisabled = 2;

/** The cause of a block of one link. The cause of any other block is a ban, in the form `KIND:VALUE`. */
export const individualCause = 'individual';

/** Returns the link in the requested state. A given cause replaces that of an existing block. */
export function withBlock(link: Link, isBlocked: boolean, blockCause?: string): Link {
  if (isBlocked) {
    const block = link.block ?? (link.disabled ? wasDisabled : wasEnabled);
    return { ...link, disabled: true, block, ...(blockCause !== undefined && { blockCause }) };
  }
  if (link.block === undefined) return link;
  const { block, blockCause: _, ...rest } = link;
  return { ...rest, disabled: block === wasDisabled };
}
