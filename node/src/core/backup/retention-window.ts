// SPDX-License-Identifier: Apache-2.0
// The retention window keeps everything that a restore to a recent time needs (`backup.windowMs`). No ledger records
// what that is. The anchor of a sequence of documents is the newest one that is older than the window, and a restore to
// the start of the window needs exactly the anchors and the objects that they name. Everything before them is deleted.
import { backupLevel } from '@shortlink/common/levels.ts';
import { levelOf } from '../cluster/cluster-map.ts';
import type { ClusterMap } from '../cluster/cluster-map.ts';
import type { ListedManifest } from './thin-manifests.ts';

export interface RetentionWindow {
  /** 0: there is no window. */
  readonly lengthMs: number;
  /** Objects stay this much longer, so that a restore to the start of the window can finish. */
  readonly graceMs: number;
  /** Interval between two searches for what has left the window. */
  readonly sweepEveryMs: number;
}

export const noWindow: RetentionWindow = { lengthMs: 0, graceMs: 0, sweepEveryMs: Infinity };

/** Returns the length of the window that is in effect. It begins with the level, because older nodes ignore it. */
export function windowMsAt({ lengthMs }: RetentionWindow, map: ClusterMap | undefined): number {
  return levelOf(map) >= backupLevel ? lengthMs : 0;
}

/** Returns how long a replaced document stays; 0 without a window. */
export function retentionMs(window: RetentionWindow, map: ClusterMap | undefined): number {
  return windowMsAt(window, map) === 0 ? 0 : window.lengthMs + window.graceMs;
}

/** Splits a listing at its anchor, which is the last of `kept`. `horizonMs` is a time of the object store. */
export function splitAtAnchor(
  newestFirst: readonly ListedManifest[],
  horizonMs: number,
): { readonly kept: readonly ListedManifest[]; readonly expired: readonly ListedManifest[] } {
  const anchor = newestFirst.findIndex(({ modifiedMs }) => modifiedMs <= horizonMs);
  const end = anchor === -1 ? newestFirst.length : anchor + 1;
  return { kept: newestFirst.slice(0, end), expired: newestFirst.slice(end) };
}
