// SPDX-License-Identifier: Apache-2.0
// Records the destinations that a command removes from a link, in the same batch as the change itself.
import { assert } from '@shortlink/common/assert.ts';
import { clickedUrlsOf } from '@shortlink/common/links/link-destinations.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { findRecord, replaceRecord } from '../../statemachine/commands/records/record-rows.ts';
import {
  decodeFormerDestinations,
  encodeFormerDestinations,
  formerDestinationsKey,
} from '../rows/former-destinations.ts';
import type { Link } from '../rows/link.ts';
import type { LinkChange } from './link-extension.ts';

/** Returns whether the leader must repeat the cold check. A command must test this before it changes any row. */
export function lacksFormerDestinations(context: ApplyContext, { code, destinations }: LinkChange): boolean {
  return (
    destinations !== undefined && findRecord(context, formerDestinationsKey(code), destinations.cold) === 'lookAgain'
  );
}

export function recordFormerDestinations(
  context: ApplyContext,
  { destinations }: LinkChange,
  before: Link,
  after: Link,
): void {
  if (destinations === undefined) return;
  const kept = new Set(clickedUrlsOf(after));
  const removed = clickedUrlsOf(before).filter((url) => !kept.has(url));
  if (removed.length === 0) return;
  const { code, createRevision, revision } = after;
  const key = formerDestinationsKey(code);
  const stored = findRecord(context, key, destinations.cold);
  assert(stored !== 'lookAgain', 'the former destinations were looked up');
  // A restored destination stays in the list, because a reader may have fetched the link before this change.
  const urls = new Set([...removed, ...decodeFormerDestinations(createRevision, stored?.value)]);
  const value = encodeFormerDestinations(createRevision, [...urls]);
  replaceRecord(context, key, stored, { value, revision, expiresAtMs: undefined });
}
