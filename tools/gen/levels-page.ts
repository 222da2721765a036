// SPDX-License-Identifier: Apache-2.0
import { featuresOfLevel } from '@shortlink/common/features.ts';
import { levelReleases } from '@shortlink/common/levels.ts';
import { page, table } from './base/markdown.ts';

const intro = `A feature is unavailable until the cluster reaches its level. [Upgrade](../operations/upgrade.md#feature-levels) explains how the level is raised. Some features also [behave differently](../operations/upgraded-clusters.md) at lower levels.`;

export function levelsPage(): string {
  const rows = Object.entries(levelReleases).map(([level, release]) => {
    const links = featuresOfLevel(Number(level)).map((one) => `[${one.feature}](../${one.page})`);
    return [level, release, links.join('; ')];
  });
  return page('Feature levels', 'common/src/features.ts', [intro, table(['level', 'minimum release', 'adds'], rows)]);
}
