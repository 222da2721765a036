// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import type { ReadBackResult } from '../load-real/load/read-back.ts';
import { verdicts } from './flat.ts';
import type { Measurement } from './measurement.ts';
import { parseCommandLine, usage } from './options.ts';
import { isGood, renderReport } from './report.ts';
import type { BoundedReport } from './run-bounded.ts';

const mib = 2 ** 20;

function measuredAt(links: number, fields: Partial<Measurement> = {}): Measurement {
  return {
    links,
    hotKeys: 20_000,
    tableBytes: 60 * mib,
    logBytes: 200 * mib,
    residentBytes: 900 * mib,
    snapshotBytes: 9 * mib,
    readyMs: 2000,
    firstRedirectMs: 2100,
    replacedMs: 9000,
    chunks: links / 100_000,
    garbage: 0,
    candidates: 4,
    rewrites: 2,
    wrongCount: 0,
    ...fields,
  };
}

const notFlat = (measurements: readonly Measurement[]): string[] =>
  verdicts(measurements, 40_000)
    .filter(({ isFlat }) => !isFlat)
    .map(({ name }) => name);

describe('verdicts', () => {
  it('reports a value as flat if it grows by no more than its tolerance', () => {
    const measurements = [
      measuredAt(200_000, { hotKeys: 0, tableBytes: 9 * mib, snapshotBytes: mib }),
      measuredAt(1_000_000, { hotKeys: 100, tableBytes: 90 * mib }),
      measuredAt(2_000_000, { hotKeys: 40_000, tableBytes: 80 * mib }),
    ];
    expect(notFlat(measurements)).toEqual([]);
  });

  it('does not report a value as flat if it doubles with the link count', () => {
    const grown = (links: number): Measurement =>
      measuredAt(links, {
        hotKeys: links / 10,
        tableBytes: links * 100,
        logBytes: links * 200,
        residentBytes: links * 1000,
        snapshotBytes: links * 50,
        readyMs: links / 100,
        firstRedirectMs: links / 100,
      });
    expect(notFlat([grown(200_000), grown(1_000_000), grown(2_000_000)])).toEqual([
      'hot keys',
      'RocksDB tables',
      'RocksDB logs',
      'memory',
      'snapshot',
      'restart, ready',
      'restart, redirect',
    ]);
  });
});

describe('report', () => {
  const read = (count: number, fields: Partial<ReadBackResult> = {}): ReadBackResult => ({
    read: count,
    seconds: 10,
    wrong: [],
    wrongCount: 0,
    retries: 0,
    ...fields,
  });
  const measurements = [measuredAt(200_000), measuredAt(1_000_000), measuredAt(2_000_000)];
  const good: BoundedReport = {
    created: 2_000_000,
    createdPerSecond: 4000,
    measurements,
    verdicts: verdicts(measurements, 40_000),
    duringOutage: read(500),
    readAll: read(6_000_000),
    disaster: { rebuiltMs: 1, readyMs: 2, firstResponseMs: 3, allResponsesMs: 4, read: read(2_000_000) },
  };

  it('passes when every link exists and no value has grown', () => {
    expect(isGood(good)).toBe(true);
    expect(renderReport(good)).toMatch(/^RocksDB tables +60\.0 MiB +60\.0 MiB +60\.0 MiB +flat$/m);
  });

  it.each<[string, Partial<BoundedReport>]>([
    ['a link was not read', { readAll: read(5_999_999) }],
    ['the response for a link was wrong', { readAll: read(6_000_000, { wrongCount: 1, wrong: ['abc: 404'] }) }],
    ['a redirect was wrong during the object store outage', { duringOutage: read(500, { wrongCount: 1 }) }],
    ['a link was not restored', { disaster: { ...good.disaster, read: read(1_999_999) } }],
    [
      'a redirect was wrong after a restart',
      { measurements: [...measurements.slice(1), measuredAt(2_000_000, { wrongCount: 1 })] },
    ],
    ['a resource kept growing', { verdicts: good.verdicts.map((one, i) => ({ ...one, isFlat: i > 0 })) }],
  ])('fails when %s', (_, fields) => {
    expect(isGood({ ...good, ...fields })).toBe(false);
    expect(renderReport({ ...good, ...fields })).toMatch(/FAILED$/);
  });
});

it('parses the command line, applies defaults and rejects invalid arguments', () => {
  expect(parseCommandLine([])).toMatchObject({ links: 2_000_000, 'seal-bytes': 4 * mib });
  expect(parseCommandLine(['--links', '5'])).toContain('--links');
  expect(parseCommandLine(['more'])).toContain('unexpected arguments: more');
  expect(usage()).toContain('--cut-seconds');
});
