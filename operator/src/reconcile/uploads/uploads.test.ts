// SPDX-License-Identifier: Apache-2.0
import { assert, defined } from '@shortlink/common/assert.ts';
import { describe, expect, it } from 'vitest';
import { readCluster } from '../../crd/read-cluster.ts';
import type { ShortLinkCluster, UploadStatus } from '../../crd/shortlink-cluster.gen.ts';
import type { UploadReport } from '../../ports/cluster-api.ts';
import { uploadSchedule } from './upload-schedule.ts';
import { dueUpload, uploadAnnotation, uploadStatus } from './uploads.ts';

const objectStore = { objectStore: { url: 's3://bucket/prefix' } };
const daily = { ...objectStore, chunks: { uploadSchedule: '30 2 * * *', uploadTimeZone: 'Europe/Berlin' } };
const nowMs = Date.UTC(2026, 0, 3, 12);

interface Case {
  readonly wanted?: string;
  readonly upload?: UploadStatus;
  readonly spec?: object;
}

function cluster({ wanted, upload, spec = objectStore }: Case): ShortLinkCluster {
  const metadata = { name: 'links', annotations: wanted === undefined ? {} : { [uploadAnnotation]: wanted } };
  const written = { replicas: 3, storage: { size: '1Gi' }, ...spec };
  const read = readCluster({ apiVersion: 'shortlink.dev/v1alpha1', kind: 'ShortLinkCluster', metadata, spec: written });
  assert('cluster' in read, JSON.stringify(read));
  return upload === undefined ? read.cluster : { ...read.cluster, status: { upload } };
}

function report(shard: number, waiting: number, oldestStartMs?: number): UploadReport {
  return { shard, waiting, oldestStartMs, chunkCount: 0, chunkBytes: 0 };
}

const quiet = { requested: undefined, shards: undefined, nowMs };

describe('an upload requested by annotation', () => {
  const wanted = '2026-01-02T00:00:00Z';

  it('is due if its timestamp is later than that of the previous request', () => {
    expect(dueUpload(cluster({ wanted }), nowMs)).toMatchObject({ reason: 'Annotation', requestedAt: wanted });
    expect(dueUpload(cluster({ wanted, upload: { requestedAt: '2026-01-01T00:00:00Z' } }), nowMs)).toBeDefined();
    expect(dueUpload(cluster({ wanted, upload: { requestedAt: wanted } }), nowMs)).toBeUndefined();
  });

  it('is due only once for each timestamp, and timestamps are compared with sub-second precision', () => {
    for (const exact of ['2026-01-02T00:00:00.250Z', '2026-01-02T01:00:00.250123456+01:00']) {
      const { requestedAt } = defined(dueUpload(cluster({ wanted: exact }), nowMs), 'a due upload');
      expect(dueUpload(cluster({ wanted: exact, upload: { requestedAt } }), nowMs)).toBeUndefined();
      expect(dueUpload(cluster({ wanted: '2026-01-02T00:00:00.750Z', upload: { requestedAt } }), nowMs)).toBeDefined();
    }
  });

  it('is not due without a valid timestamp, without an object store, or while the cluster is suspended', () => {
    expect(dueUpload(cluster({}), nowMs)).toBeUndefined();
    expect(dueUpload(cluster({ wanted: 'now' }), nowMs)).toBeUndefined();
    expect(dueUpload(cluster({ wanted, spec: {} }), nowMs)).toBeUndefined();
    expect(dueUpload(cluster({ wanted, spec: { ...objectStore, suspend: true } }), nowMs)).toBeUndefined();
  });

  it('completes when no shard has pending generations', () => {
    const requested = defined(dueUpload(cluster({ wanted: '2026-01-02T00:00:00+01:00' }), nowMs), 'a due upload');
    const taken = uploadStatus(cluster({}), { requested, shards: [report(1, 2)], nowMs });
    expect(taken).toEqual({ reason: 'Annotation', requestedAt: '2026-01-01T23:00:00Z' });
    const of = (upload: UploadStatus | undefined, shards: readonly UploadReport[] | undefined) =>
      uploadStatus(cluster(upload === undefined ? {} : { upload }), { requested: undefined, shards, nowMs });
    const half = of(taken, [report(1, 2), report(2, 0)]);
    expect(half).toEqual({ ...taken, pendingShards: 1 });
    expect(of(half, undefined)).toEqual(half);
    const done = of(half, [report(1, 0)]);
    expect(done).toEqual({ ...taken, pendingShards: 0, completedAt: '2026-01-03T12:00:00Z' });
    expect(of(done, [report(1, 5)])).toEqual(done);
    expect(of(undefined, [report(1, 5)])).toBeUndefined();
  });
});

describe('an upload under continuous writes', () => {
  const upload: UploadStatus = { reason: 'Annotation', requestedAt: '2026-01-03T11:00:00Z' };
  const atMs = Date.parse('2026-01-03T11:00:00Z');
  const of = (shards: readonly UploadReport[]) =>
    uploadStatus(cluster({ upload }), { requested: undefined, shards, nowMs });

  it('completes once every pending generation is newer than the request', () => {
    expect(of([report(1, 3, atMs - 1), report(2, 1, atMs + 120_000)])).toEqual({ ...upload, pendingShards: 1 });
    expect(of([report(1, 2, atMs + 120_000)])).toMatchObject({ pendingShards: 0, completedAt: '2026-01-03T12:00:00Z' });
  });

  it('stays pending if a generation may be older than the request because of clock skew or a missing start time', () => {
    expect(of([report(1, 1, atMs + 59_000)])).toEqual({ ...upload, pendingShards: 1 });
    expect(of([report(1, 1)])).toEqual({ ...upload, pendingShards: 1 });
  });
});

describe('a scheduled upload', () => {
  const first = '2026-01-04T01:30:00Z';

  it('is scheduled in the configured time zone, and becomes due at the scheduled time', () => {
    const announced = uploadStatus(cluster({ spec: daily }), quiet);
    expect(announced).toEqual({ nextScheduleTime: first });
    const upload = { nextScheduleTime: first };
    expect(dueUpload(cluster({ spec: daily, upload }), Date.parse(first) - 1)).toBeUndefined();
    expect(dueUpload(cluster({ spec: daily, upload }), Date.parse(first))).toMatchObject({ reason: 'Schedule' });
  });

  it('runs only once to catch up after the operator was down for several days', () => {
    const late = Date.parse('2026-01-09T12:00:00Z');
    const missed = cluster({ spec: daily, upload: { nextScheduleTime: first } });
    const requested = defined(dueUpload(missed, late), 'a due upload');
    // If the command fails, the upload stays due.
    expect(uploadStatus(missed, { requested: undefined, shards: [], nowMs: late })).toEqual({
      nextScheduleTime: first,
    });
    const upload = defined(uploadStatus(missed, { requested, shards: [], nowMs: late }), 'status');
    expect(upload).toEqual({
      reason: 'Schedule',
      requestedAt: '2026-01-09T12:00:00Z',
      nextScheduleTime: '2026-01-10T01:30:00Z',
    });
    expect(dueUpload(cluster({ spec: daily, upload }), late)).toBeUndefined();
  });

  it('follows a changed schedule and stops when the schedule is removed', () => {
    const upload = { nextScheduleTime: first };
    const hourly = { ...objectStore, chunks: { uploadSchedule: '@hourly' } };
    expect(
      uploadStatus(cluster({ spec: hourly, upload: { nextScheduleTime: '2026-01-04T01:30:00Z' } }), quiet),
    ).toEqual({
      nextScheduleTime: '2026-01-03T13:00:00Z',
    });
    expect(uploadStatus(cluster({ upload }), quiet)).toBeUndefined();
  });

  it('runs only once on the day when daylight saving time ends, and never runs on a February 30 schedule', () => {
    const schedule = uploadSchedule(cluster({ spec: daily }));
    assert(schedule !== undefined && 'after' in schedule, 'the schedule must be valid');
    const once = schedule.after(Date.parse('2026-10-24T22:00:00Z'));
    expect(once).toBe(Date.parse('2026-10-25T00:30:00Z'));
    expect(schedule.after(once ?? 0)).toBe(Date.parse('2026-10-26T01:30:00Z'));
    const never = { ...objectStore, chunks: { uploadSchedule: '0 0 30 2 *' } };
    expect(uploadStatus(cluster({ spec: never }), quiet)).toBeUndefined();
  });

  it.each([
    ['99 * * * *', 'Etc/UTC', 'Invalid value for minute'],
    ['0 * * * *', 'Mars/Phobos', 'Mars/Phobos'],
  ])('is never due if the schedule or time zone is invalid: "%s" in %s', (pattern, uploadTimeZone, why) => {
    const wrong = cluster({ spec: { ...objectStore, chunks: { uploadSchedule: pattern, uploadTimeZone } } });
    expect(uploadSchedule(wrong)).toMatchObject({ problem: expect.stringContaining(why) });
    expect(dueUpload(wrong, nowMs)).toBeUndefined();
    expect(uploadStatus(wrong, quiet)).toBeUndefined();
  });
});

it.each([
  ['0 0/6 * * *', '2026-01-02T06:00Z'],
  ['0 3 ? * mon-thu', '2026-01-05T03:00Z'],
  ['0 3 15 * ?', '2026-01-15T03:00Z'],
  ['0  3 1 FEB,JUL *', '2026-02-01T03:00Z'],
  ['@yearly', '2027-01-01T00:00Z'],
  ['@midnight', '2026-01-03T00:00Z'],
])('interprets the schedule %s in the same way as a CronJob', (pattern, next) => {
  const schedule = uploadSchedule(cluster({ spec: { ...objectStore, chunks: { uploadSchedule: pattern } } }));
  const friday = Date.parse('2026-01-02T00:00:01Z');
  expect(schedule && 'after' in schedule ? schedule.after(friday) : schedule).toBe(Date.parse(next));
});
