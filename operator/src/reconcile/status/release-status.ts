// SPDX-License-Identifier: Apache-2.0
// An operator upgrade restarts no pod, so the nodes can lack the fixes of the operator's release indefinitely.
import { isOlder, releaseNumber } from '@shortlink/common/version.ts';
import type { Observed } from '../../plan/observed.ts';
import { verdict } from './verdict.ts';
import type { Verdict } from './verdict.ts';

const type = 'NodesCurrent';
/** A development build counts as the release that it precedes. */
const ownRelease = releaseNumber.replace(/[-+].*/, '');

export function releaseVerdict({ clusterState }: Observed): Verdict {
  const known =
    clusterState?.nodes.flatMap(({ name, version }) => (version === undefined ? [] : [{ name, version }])) ?? [];
  if (known.length === 0) return verdict(type, 'NoAnswer', 'No node reports its release.');
  const older = known.filter(({ version }) => isOlder(version, ownRelease));
  if (older.length === 0) return verdict(type, 'Current', `The nodes run release ${ownRelease} or later.`);
  const names = older.map(({ name, version }) => `${name} (${version})`).toSorted();
  return verdict(
    type,
    'Outdated',
    `These nodes are older than the operator's release ${ownRelease}: ${names.join(', ')}. To upgrade them, set spec.image.`,
  );
}
