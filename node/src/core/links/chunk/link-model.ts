// SPDX-License-Identifier: Apache-2.0
import type { CreatorTable, CreatorTableBuilder } from './creator-table.ts';
import type { Timeline } from './timeline.ts';
import type { UrlPrefixes } from './url-prefixes.ts';

/**
 * Holds the URL prefixes, times and dictionary that the link blocks of a chunk share, so that they are stored only
 * once.
 */
export interface LinkModel {
  readonly prefixes: UrlPrefixes;
  readonly timeline: Timeline;
  /** The dictionary for the texts of link blocks. */
  readonly dictionary: Uint8Array | undefined;
}

/** The link model that is used while blocks are being written. New creators are added to `creators` as they appear. */
export interface WritableLinkModel extends LinkModel {
  readonly creators: CreatorTableBuilder;
}

export interface ReadableLinkModel extends LinkModel {
  readonly creators: CreatorTable;
}
