// SPDX-License-Identifier: Apache-2.0
// Decodes the position in a watch's initial listing. Tokens are unsigned, so the bytes are untrusted (W-I3).
import { compareBytes, keyAfter, textOrUndefined } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { getUint64, setUint64 } from '../../core/statemachine/rows/keys.ts';
import { isWithin } from './interest.ts';
import type { KeyBounds } from './interest.ts';

const revisionBytes = 8;

/** Returns the part of a range after a key; undefined if it is empty. */
export function rangeAfter(range: KeyBounds, after: Uint8Array | undefined): KeyBounds | undefined {
  if (after === undefined || compareBytes(after, range.gte) < 0) return range;
  const gte = keyAfter(after);
  return isWithin(range, gte) ? { ...range, gte } : undefined;
}

export function placeOfRevision(revision: Revision): Uint8Array {
  const place = new Uint8Array(revisionBytes);
  setUint64(place, 0, revision);
  return place;
}

/** An invalid revision restarts the listing. */
export function revisionAt(place: Uint8Array | undefined): Revision {
  const revision = place?.length === revisionBytes ? getUint64(place, 0) : 0;
  // The listing resumes at the next revision.
  return revision < Number.MAX_SAFE_INTEGER ? revision : 0;
}

/** Invalid UTF-8 restarts the listing. */
export function nameAt(place: Uint8Array | undefined): string {
  return (place && textOrUndefined(place)) ?? '';
}
