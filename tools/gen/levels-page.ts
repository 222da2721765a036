// SPDX-License-Identifier: Apache-2.0
import { levelReleases, minimumLevel, newestLevel } from '@shortlink/common/levels.ts';
import { page, table } from './base/markdown.ts';

const intro =
  `This release serves at levels ${minimumLevel} to ${newestLevel}, and raises a cluster or a restored backup from any lower level. ` +
  'Each level can be read only by the release in this table, and later ones. [Upgrade](../operations/upgrade.md#feature-levels) explains how the level is raised.';

export function levelsPage(): string {
  const rows = Object.entries(levelReleases);
  return page('Feature levels', 'common/src/levels.ts', [intro, table(['level', 'first release'], rows)]);
}
