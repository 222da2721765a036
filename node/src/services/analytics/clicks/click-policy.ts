// SPDX-License-Identifier: Apache-2.0
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';

/** The values of `clicks.enabled`. */
export type ClickSetting = 'auto' | 'true' | 'false';

/**
 * Whether clicks are counted. Counting makes redirects cause writes, so a cluster without the stored policy
 * `countsClicks` counts clicks only if counting is explicitly enabled.
 */
export function countsClicks(setting: ClickSetting, map: ClusterMap | undefined): boolean {
  return setting === 'auto' ? map?.policy.countsClicks === true : setting === 'true';
}
