// SPDX-License-Identifier: Apache-2.0
// The attribute `importMark` records that an import wrote a link, so that a later import can tell its own links from
// those that people created or edited. A block is not an edit.
import type { Revision } from '../ids.ts';
import type { LinkAttributes } from './link-attributes.ts';

interface Link extends LinkAttributes {
  readonly createRevision: Revision;
  readonly revision: Revision;
}

/** `byOwner` is an import by a caller who may change only their own links. */
export const importMarks = { byEditor: 1, byOwner: 2, edited: 3 } as const;

/** Returns `link` as an edit of `before`. */
export function asEdited<T extends Link>(link: T, before = link): T {
  return before.importMark === undefined ? link : { ...link, importMark: importMarks.edited };
}

/** An imported link without a mark is recognized only by `origin`, which holds its creation time or click total. */
export function wasImported({ importMark, origin }: Link): boolean {
  return (importMark ?? origin) !== undefined;
}

export function isUneditedImport(link: Link): boolean {
  if (link.importMark !== undefined) return link.importMark !== importMarks.edited;
  return wasImported(link) && link.revision === link.createRevision;
}
