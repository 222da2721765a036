// SPDX-License-Identifier: Apache-2.0
import type { Health } from '@shortlink/client/api.gen.ts';

export const noBackupsText = 'this cluster makes no backups, because backup.url is not set';

/** Describes the cluster's health for `shortlink info`. */
export function healthText(health: Health): string {
  const problems = health.problems.flatMap(({ reason, nodes, affects, meaning, message }) => [
    `  ${reason} on ${nodes.join(', ')}${affects.length === 0 ? '' : ` (affects ${affects.join(', ')})`}`,
    `    ${message ?? meaning}`,
  ]);
  return [`health: ${health.status}`, ...problems].join('\n');
}
