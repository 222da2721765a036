// SPDX-License-Identifier: Apache-2.0
// Gives green, amber and red their usual meanings. By default, Grafana colours series by their position, so that the
// first one is green even if it counts failures.
import type { conditionTable } from '../../../operator/src/reconcile/status/condition-table.ts';

export interface FieldConfig {
  readonly defaults: object;
  readonly overrides: readonly object[];
}

/** The last word of a series' name, by its colour. */
const outcomes = {
  green: ['ok', 'success', 'found', 'committed', 'person', 'written', 'right', 'known', 'ALIVE'],
  orange: [
    'clientError',
    'stale',
    'rateLimited',
    'limited',
    'repaired',
    'stuck',
    'tooMany',
    'underReplicated',
    'SUSPECT',
    'UNKNOWN',
  ],
  red: [
    'serverError',
    'error',
    'failed',
    'unavailable',
    'overloaded',
    'timeout',
    'dropped',
    'missing',
    'corrupt',
    'unreadable',
    'none',
    'DOWN',
    'OUT',
  ],
};

const shadesOf = (color: string): object => ({ mode: 'shades', fixedColor: color });

/** For a graph whose series are outcomes or states. Those that are neither good nor bad are blue. */
export function withOutcomeColors({ defaults }: FieldConfig): FieldConfig {
  return {
    defaults: { ...defaults, color: shadesOf('blue') },
    overrides: Object.entries(outcomes).map(([color, names]) => override(names, 'color', shadesOf(color))),
  };
}

const conditionKinds = {
  vital: { whenTrue: 'green', whenFalse: 'red' },
  advised: { whenTrue: 'green', whenFalse: 'orange' },
  failure: { whenTrue: 'red', whenFalse: 'green' },
  activity: { whenTrue: 'blue', whenFalse: 'gray' },
} as const;

const conditions: Readonly<Record<keyof typeof conditionTable, keyof typeof conditionKinds>> = {
  Ready: 'vital',
  UploadsHealthy: 'vital',
  BackupsCurrent: 'vital',
  JobsHealthy: 'vital',
  CertificatesValid: 'vital',
  RegionsHealthy: 'vital',
  DomainsSynced: 'vital',
  RingBalanced: 'advised',
  ZonesKnown: 'advised',
  PodsSpread: 'advised',
  Monitored: 'advised',
  SizeAdvised: 'advised',
  NodesCurrent: 'advised',
  Degraded: 'failure',
  Blocked: 'failure',
  Stalled: 'failure',
  Progressing: 'activity',
  Reconciling: 'activity',
  Scaling: 'activity',
  Upgrading: 'activity',
  StorageResizing: 'activity',
  Paused: 'activity',
  Suspended: 'activity',
};

/** True is good for some conditions, and bad for others. */
export const conditionColors: FieldConfig = {
  defaults: { color: { mode: 'fixed', fixedColor: 'gray' } },
  overrides: Object.entries(conditionKinds).map(([kind, { whenTrue, whenFalse }]) => {
    const types = Object.entries(conditions).flatMap(([type, its]) => (its === kind ? type : []));
    const options = {
      '1': { text: 'True', color: whenTrue },
      '0': { text: 'False', color: whenFalse },
      '-1': { text: 'Unknown', color: 'yellow' },
    };
    return override(types, 'mappings', [{ type: 'value', options }]);
  }),
};

function override(lastWords: readonly string[], id: string, value: object): object {
  return { matcher: { id: 'byRegexp', options: `/\\b(${lastWords.join('|')})$/` }, properties: [{ id, value }] };
}
