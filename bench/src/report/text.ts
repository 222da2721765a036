// SPDX-License-Identifier: Apache-2.0
import type { Machine } from '../machine/machine.ts';
import { cpuRatioOf, ratioOf, typicalRound } from './comparison.ts';
import type { Comparison, Contender } from './comparison.ts';
import { spread } from './rounds.ts';

const head = [
  'workload',
  'clients',
  'server',
  'ops/s',
  '± %',
  'p50 ms',
  'p99 ms',
  'server cores',
  'server µs/op',
  'load cores',
  'failed',
  'CPU ratio',
  'ratio',
  'target',
];

/** Renders a table. Columns are as wide as their widest cell, and numbers are aligned to the right. */
export function renderTable(titles: readonly string[], rows: readonly (readonly string[])[]): string {
  const lines = [titles, ...rows];
  const widths = titles.map((_, column) => Math.max(...lines.map((line) => line[column]?.length ?? 0)));
  const isNumber = (cell: string): boolean => /^[\d.,≥-]/.test(cell);
  return lines
    .map((line, row) =>
      widths
        .map((width, column) => {
          const cell = line[column] ?? '';
          const right = isNumber(row === 0 ? (rows[0]?.[column] ?? '') : cell);
          return right ? cell.padStart(width) : cell.padEnd(width);
        })
        .join('  ')
        .trimEnd(),
    )
    .join('\n');
}

export function renderMachine(machine: Machine): string {
  return `${machine.cpus} × ${machine.cpuModel}, ${machine.system}, Node ${machine.node}; data on ${machine.fileSystem}; initial load average ${machine.loadAverage.toFixed(1)}`;
}

export function renderComparisons(comparisons: readonly Comparison[], machine: Machine): string {
  const rows = comparisons.flatMap((comparison) => {
    const ratios = [cpuRatioOf(comparison), ratioOf(comparison)].map((ratio) => ratio?.toFixed(2) ?? '-');
    const ours = contenderCells(comparison, comparison.ours);
    ours.push(...ratios, comparison.aim === undefined ? '' : `≥ ${comparison.aim}`);
    return comparison.peer === undefined ? [ours] : [ours, contenderCells(comparison, comparison.peer)];
  });
  const notes = new Set(comparisons.flatMap(({ ours, peer }) => [ours, peer].flatMap((one) => one ?? []).map(note)));
  return [
    renderMachine(machine),
    `rates and latencies are medians of ${rounds(comparisons)}, alternating between systems; ± is half the range of the rates`,
    '',
    renderTable(head, rows),
    '',
    ...notes,
    'server µs/op: server CPU time per response; unlike ops/s, it is barely affected by other load on the machine',
    'ratio: ops/s of this row divided by ops/s of the next row (median over the rounds); CPU ratio: the same for server µs/op',
  ].join('\n');
}

function rounds(comparisons: readonly Comparison[]): string {
  const count = comparisons[0]?.ours.rounds.length ?? 0;
  return count === 1 ? 'one round' : `${count} rounds`;
}

function contenderCells(comparison: Comparison, contender: Contender): string[] {
  const round = typicalRound(contender.rounds);
  const cores = (value: number | undefined): string => (value === undefined ? '-' : value.toFixed(2));
  return [
    comparison.workload,
    String(comparison.clients),
    contender.name,
    Math.round(round.opsPerSecond).toLocaleString('en-US'),
    (spread(contender.rounds.map(({ opsPerSecond }) => opsPerSecond)) * 100).toFixed(0),
    round.p50Ms.toFixed(2),
    round.p99Ms.toFixed(2),
    cores(round.serverCores),
    round.serverCores === undefined ? '-' : ((round.serverCores * 1e6) / round.opsPerSecond).toFixed(1),
    cores(round.loadCores),
    String(round.failures),
  ];
}

function note(contender: Contender): string {
  const durable = contender.durable === '' ? '' : `acknowledged after ${contender.durable}; `;
  return `${contender.name}: ${durable}${contender.clients}`;
}
