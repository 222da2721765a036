// SPDX-License-Identifier: Apache-2.0
// The retention window (`backup.windowMs`) keeps everything needed to restore to a recent point in time. The set of
// needed objects is not recorded; it is derived by listing the object store. Manifests and checkpoints form numbered
// sequences. The anchor of a sequence is the newest document that was stored before the window starts. A restore to the
// start of the window needs exactly the anchors and the objects that they reference, so everything older is deleted.
import { isFuture } from '../cluster/retention-hold.ts';
import type { ListedManifest } from './thin-manifests.ts';

export interface RetentionWindow {
  /** 0 disables the window. */
  readonly lengthMs: number;
  /**
   * The extra time for which objects are kept after they leave the window, so that a restore to the start of the window
   * can finish.
   */
  readonly graceMs: number;
  /** The interval between sweeps for objects that have left the window. */
  readonly sweepEveryMs: number;
}

export const noWindow: RetentionWindow = { lengthMs: 0, graceMs: 0, sweepEveryMs: Infinity };

/** Returns how long a superseded document is kept, or 0 if there is no window. */
export function retentionMs({ lengthMs, graceMs }: RetentionWindow): number {
  return lengthMs === 0 ? 0 : lengthMs + graceMs;
}

/**
 * Splits a listing at its anchor, which is the newest document stored at or before `horizonMs`. The anchor becomes the
 * last element of `kept`. Both times are measured by the object store's clock.
 */
export function splitAtAnchor(
  newestFirst: readonly ListedManifest[],
  horizonMs: number,
  nowMs: number,
): { readonly kept: readonly ListedManifest[]; readonly expired: readonly ListedManifest[] } {
  // A document that follows one in the window is in the window too, even if a slow clock has dated it earlier.
  const oldestInWindow = newestFirst.findLastIndex(
    ({ modifiedMs }) => modifiedMs > horizonMs && !isFuture(modifiedMs, nowMs),
  );
  const anchor = newestFirst.findIndex(({ modifiedMs }, i) => i > oldestInWindow && modifiedMs <= horizonMs);
  const end = anchor === -1 ? newestFirst.length : anchor + 1;
  return { kept: newestFirst.slice(0, end), expired: newestFirst.slice(end) };
}
