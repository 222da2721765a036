// SPDX-License-Identifier: Apache-2.0
// Turns the reports of threads into costs per operation, and compares those with the recorded ones.
import type { ThreadReport } from './thread-probe.ts';

export interface Cost {
  readonly bytes: number;
  readonly messages: number;
}

/** The cost of one operation by thread name, summed over the nodes. */
export type ThreadCosts = Readonly<Record<string, Cost>>;
export type CostTable = Readonly<Record<string, ThreadCosts>>;

export interface Counted {
  readonly operations: number;
  readonly elapsedMs: number;
  readonly reports: readonly ThreadReport[];
}

const allowedGrowth = 1.2;
/** Smaller counts cannot be distinguished from the work of timers. */
const resolution: Cost = { bytes: 500, messages: 0.5 };

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/**
 * Subtracts what idle threads count in the same time, because that part depends on the speed of the machine. Omits the
 * threads whose counts are below the resolution.
 */
export function costsOf(concurrent: Counted, sequential: Counted, idle: Counted): ThreadCosts {
  const threads = new Set(concurrent.reports.map(({ thread }) => thread).toSorted());
  const costs = [...threads].map((name): [string, Cost] => {
    const mean = (run: Counted, count: (report: ThreadReport) => number): number => {
      const total = ({ reports }: Counted): number => sum(reports.filter(({ thread }) => thread === name).map(count));
      return Math.max(0, total(run) - (total(idle) * run.elapsedMs) / idle.elapsedMs) / run.operations;
    };
    const bytes = mean(concurrent, ({ allocations }) => sum(Object.values(allocations)));
    const messages = mean(sequential, (report) => report.messages);
    return [name, { bytes: Math.round(bytes), messages: Number(messages.toFixed(1)) }];
  });
  return Object.fromEntries(
    costs.filter(([, { bytes, messages }]) => bytes > resolution.bytes || messages > resolution.messages),
  );
}

/** Returns the bytes per operation that each function allocates, largest first. */
export function sourcesOf({ reports, operations }: Counted): [string, number][] {
  const sums = new Map<string, number>();
  for (const { thread, allocations } of reports) {
    for (const [name, bytes] of Object.entries(allocations)) {
      const source = `${thread}: ${name}`;
      sums.set(source, (sums.get(source) ?? 0) + bytes / operations);
    }
  }
  return [...sums].toSorted((a, b) => b[1] - a[1]);
}

/** Describes each count that has grown by more than 20%. */
export function regressionsOf(measured: CostTable, recorded: CostTable): string[] {
  return Object.entries(measured).flatMap(([operation, threads]) =>
    Object.entries(threads).flatMap(([thread, cost]) =>
      (['bytes', 'messages'] as const).flatMap((unit) => {
        const before = recorded[operation]?.[thread]?.[unit] ?? 0;
        return cost[unit] > Math.max(before, resolution[unit]) * allowedGrowth
          ? [`${operation}, ${thread} thread: ${cost[unit]} ${unit} instead of ${before}`]
          : [];
      }),
    ),
  );
}
