// SPDX-License-Identifier: Apache-2.0
import type { Trial } from './trial.ts';

export interface FaultsReport {
  readonly trials: readonly Trial[];
  /** The number of links that were rechecked at the end of the run. */
  readonly links: number;
  /** The problems found by the final check of the links. */
  readonly problems: readonly string[];
}

const headers = [
  'fault',
  'times',
  'lasted',
  'operations',
  'unanswered',
  'stale',
  'slowest',
  'accepted after',
  'verdict',
];

export function isGood({ trials, problems }: FaultsReport): boolean {
  return trials.length > 0 && problems.length === 0 && trials.every((trial) => trial.problems.length === 0);
}

/** Formats a trial as one line of progress output. */
export function trialLine(trial: Trial): string {
  const { fault, what, lastedMs, operations, unanswered, slowestMs, acceptedMs, problems } = trial;
  return [
    `${fault} (${what})`,
    seconds(lastedMs),
    `${operations} operations, ${unanswered} without a response`,
    `slowest response ${seconds(slowestMs)}`,
    `all nodes accepted writes after ${seconds(acceptedMs)}`,
    problems.length === 0 ? 'ok' : 'VIOLATION',
  ].join('; ');
}

/**
 * Renders a Markdown table with one row per kind of fault. The `slowest` and `accepted after` columns show the maximum
 * over all trials.
 */
export function renderReport(report: FaultsReport): string {
  const byFault = [...Map.groupBy(report.trials, ({ fault }) => fault)].toSorted(([a], [b]) => (a < b ? -1 : 1));
  const groups: readonly (readonly [string, readonly Trial[]])[] = [...byFault, ['all', report.trials]];
  const rows = groups.map(([fault, trials]) => {
    const sum = (field: 'lastedMs' | 'operations' | 'unanswered' | 'stale'): number =>
      trials.reduce((total, trial) => total + trial[field], 0);
    const worst = (field: 'slowestMs' | 'acceptedMs'): string =>
      seconds(Math.max(0, ...trials.map((trial) => trial[field])));
    const violations = trials.filter(({ problems }) => problems.length > 0).length;
    return [
      fault,
      String(trials.length),
      seconds(sum('lastedMs')),
      String(sum('operations')),
      String(sum('unanswered')),
      String(sum('stale')),
      worst('slowestMs'),
      worst('acceptedMs'),
      violations === 0 ? 'ok' : `${violations} VIOLATIONS`,
    ];
  });
  return [
    row(headers),
    row(headers.map(() => '---')),
    ...rows.map(row),
    '',
    `${report.links} links were rechecked at the end, and ${report.problems.length} of them returned an unexpected response.`,
    ...report.problems.slice(0, 20),
  ].join('\n');
}

function row(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
