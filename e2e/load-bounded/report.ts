// SPDX-License-Identifier: Apache-2.0
import type { ReadBackResult } from '../load-real/load/read-back.ts';
import type { Verdict } from './flat.ts';
import type { BoundedReport } from './run-bounded.ts';

const mebibyte = 2 ** 20;
const nameWidth = 20;
const columnWidth = 12;

/** Returns true if no link was lost and no measured value grew with the link count. */
export function isGood(report: BoundedReport): boolean {
  const { created, measurements, verdicts, duringOutage, readAll, disaster } = report;
  const reads = [duringOutage, readAll, disaster.read];
  const isAllThere = readAll.read === 3 * created && disaster.read.read === created;
  const noneWrong =
    reads.every(({ wrongCount }) => wrongCount === 0) && measurements.every((one) => one.wrongCount === 0);
  return created > 0 && isAllThere && noneWrong && verdicts.every(({ isFlat }) => isFlat);
}

export function renderReport(report: BoundedReport): string {
  const { measurements, disaster, readAll, duringOutage } = report;
  const row = (name: string, values: readonly string[], end = ''): string =>
    `${name.padEnd(nameWidth)}${values.map((value) => value.padStart(columnWidth)).join('')}  ${end}`.trimEnd();
  const lines = [
    `created ${whole(report.created)} links, ${whole(report.createdPerSecond)}/s`,
    '',
    row(
      'links',
      measurements.map(({ links }) => whole(links)),
    ),
    ...report.verdicts.map((verdict) =>
      row(verdict.name, verdict.values.map(shown(verdict)), verdict.isFlat ? 'flat' : 'NOT FLAT'),
    ),
    row(
      'chunks',
      measurements.map(({ chunks }) => whole(chunks)),
    ),
    row(
      'garbage objects',
      measurements.map(({ garbage }) => whole(garbage)),
    ),
    row(
      'chunks per lookup',
      measurements.map(({ candidates }) => whole(candidates)),
    ),
    row(
      'rewrites per row',
      measurements.map(({ rewrites }) => rewrites.toFixed(1)),
    ),
    row(
      'node replacement',
      measurements.map(({ replacedMs }) => seconds(replacedMs)),
    ),
    '',
    `object store down and one disk lost: ${readText(duringOutage)}`,
    `every link through every node: ${readText(readAll)}`,
    `all disks lost: rebuilt after ${seconds(disaster.rebuiltMs)}, nodes ready after ${seconds(disaster.readyMs)}, first response after ${seconds(disaster.firstResponseMs)}, all responses after ${seconds(disaster.allResponsesMs)}: ${readText(disaster.read)}`,
    ...[duringOutage, readAll, disaster.read].flatMap(({ wrong }) => wrong),
    isGood(report) ? 'the hot data did not grow with the link count, and every redirect was correct' : 'FAILED',
  ];
  return lines.join('\n');
}

function readText({ read, seconds: took, wrongCount, retries }: ReadBackResult): string {
  return `${whole(read)} responses, ${whole(read / took)}/s, ${whole(wrongCount)} wrong, ${whole(retries)} retries`;
}

function shown({ unit }: Verdict): (value: number) => string {
  return (value) => {
    if (unit === 'bytes') return `${(value / mebibyte).toFixed(1)} MiB`;
    return unit === 'ms' ? seconds(value) : whole(value);
  };
}

function whole(value: number): string {
  return Math.round(value).toLocaleString('en-US');
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}
