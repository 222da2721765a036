// SPDX-License-Identifier: Apache-2.0
import { recordLevel } from '@shortlink/common/levels.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';

/** The values of `clicks.enabled`. */
export type ClickSetting = 'auto' | 'true' | 'false';

/** Counting turns redirects into writes, so an upgraded cluster does it only when asked to. */
export function countsClicks(setting: ClickSetting, map: ClusterMap | undefined): boolean {
  if (levelOf(map) < recordLevel) return false;
  return setting === 'auto' ? map?.policy.countsClicks === true : setting === 'true';
}
