// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { capitalize } from '../text/format.ts';

export interface HealthNotice {
  readonly reason: string;
  readonly tone: 'bad' | 'warn';
  readonly title: string;
  readonly cause: string | undefined;
  readonly scope: string;
}

/** Returns no notice only if the cluster is known to be healthy. */
export function healthNotices(health: Api.Health): readonly HealthNotice[] {
  const list = new Intl.ListFormat('en-GB');
  return health.problems.map(({ reason, severity, meaning, message, affects, nodes }) => ({
    reason,
    tone: severity === 'critical' ? 'bad' : 'warn',
    title: meaning,
    cause: message && `${capitalize(message)}.`,
    scope:
      affects.length === 0
        ? list.format(nodes)
        : `${list.format(nodes)} · ${severity === 'unknown' ? 'May affect' : 'Affects'} ${list.format(affects)}`,
  }));
}
