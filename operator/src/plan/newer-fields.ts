// SPDX-License-Identifier: Apache-2.0
import type { Intent } from './intent.ts';
import type { Observed } from './observed.ts';
import type { PlanPart } from './step.ts';

/**
 * Reports spec fields that the nodes' release is too old to support. Such nodes keep running and ignore the fields.
 * Pods that are about to be replaced are skipped, because they may get a newer release.
 */
export function rejectNewerFields({ pods, clusterState }: Observed, { newerFields, templateHash }: Intent): PlanPart {
  const settled = pods.filter((pod) => pod.templateHash === templateHash).map(({ name }) => name);
  const nodes = clusterState?.nodes.filter(({ name }) => settled.includes(name)) ?? [];
  const rejections = newerFields.flatMap(({ field, release }) => {
    const older = nodes.filter(({ version }) => version !== undefined && isOlder(version, release));
    if (older.length === 0) return [];
    const names = older
      .map(({ name, version }) => `${name} (${version})`)
      .toSorted()
      .join(', ');
    return [`${field} needs release ${release} or later, and has no effect on ${names}: change spec.image`];
  });
  return { steps: [], rejections };
}

/** Compares the parts of a version as numbers, not as text. */
export function isOlder(version: string, release: string): boolean {
  return version.localeCompare(release, 'en', { numeric: true }) < 0;
}
