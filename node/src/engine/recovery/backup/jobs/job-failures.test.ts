// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { setImmediate } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { describe, expect, test, vi } from 'vitest';
import { summaryOf } from '../../../../core/backup/backup-contents.ts';
import { isDoubtful } from '../../../../core/backup/backup-evidence.ts';
import { backupManifestName, backupsPrefix } from '../../../../core/backup/backup-names.ts';
import { backupHealth } from '../../../../core/backup/backup-policy.ts';
import { emptyBackupState, withJob } from '../../../../core/backup/backup-state.ts';
import type { BackupJob, BackupState } from '../../../../core/backup/backup-state.ts';
import { ObjectStoreError } from '../../../../ports/object-store.ts';
import { putDocument } from '../../../cold/object-store/documents.ts';
import { during } from '../../../testing/large-messages.ts';
import { listBackups } from '../catalog.ts';
import { newFormationGuard } from '../formation-guard.ts';
import { namesIn } from '../testing/keys.ts';
import { pausedCluster } from '../testing/paused-cluster.ts';
import { WindowStart } from '../window-start.ts';
import { BackupJobs } from './backup-jobs.ts';
import type { BackupPorts, JobRun } from './backup-ports.ts';
import { BackupRequests } from './backup-requests.ts';
import { backupSource } from './backup-source.ts';
import { createBackup } from './create-backup.ts';
import { extendLocks } from './extend-locks.ts';
import { inspectBackup } from './inspect-backup.ts';
import { deleteBackup, pruneBackups } from './prune-backups.ts';
import { verifyBackup } from './verify-backup.ts';
import { originalsOf, verifyOriginal } from './verify-original.ts';

const open = pausedCluster();
const bug = new TypeError('a bug');
const denied = new ObjectStoreError('denied', 'no access');
const policy = { intervalMs: 0, verifyIntervalMs: 0, keepMs: 1000 };
const observer = { seen: () => {}, damaged: () => {}, ended: () => {} };
const call = { deadlineMs: Infinity, timeoutMs: 20_000 };
const first = backupManifestName('first');

/** Queues a job in a state whose newest backup is `first`. */
async function start(change: Partial<BackupJob> = {}) {
  const cluster = await open();
  const { clusterId, context, target, manifest, nowMs, role } = cluster;
  const queued = withJob(emptyBackupState(clusterId, nowMs), { kind: 'create', backup: 'first' }, nowMs);
  const job = { ...defined(queued.jobs[0], 'job'), ...change };
  let state: BackupState = { ...queued, jobs: [job], last: summaryOf(manifest), lineage: manifest.lineage };
  const save: JobRun['save'] = async (update) => (state = update?.(state) ?? state);
  const run: JobRun = {
    context,
    clusterId,
    timeline: context.history.timeline,
    job,
    target,
    report: () => {},
    suspect: () => {},
    save,
  };
  const record: BackupPorts['record'] = {
    read: async () => state,
    update: async (update) => save((old) => update(old) ?? old),
  };
  const ports: BackupPorts = { url: 's3://backups', policy, observer, record, openStore: async () => target.objects };
  const jobs = new BackupJobs(context, ports, run.suspect);
  /** The first round reads the state, and the second runs the job. */
  async function work(): Promise<BackupJob | undefined> {
    for (let round = 0; round < 2; round++) {
      jobs.round(role);
      await setImmediate();
    }
    return state.jobs[0];
  }
  /** Creates a backup from the live object store. The cluster's own job requests the checkpoints that it waits for. */
  async function create(): Promise<unknown> {
    const node = defined(cluster.chunks.nodes[0], 'node');
    const saveAndSubmit: JobRun['save'] = async (update) => {
      if (update !== undefined) await node.backups.submit({ kind: 'create', backup: undefined }, call);
      return save(update);
    };
    return during(cluster.chunks, createBackup({ ...run, context: node.context, save: saveAndSubmit }, { policy }));
  }
  return { ...cluster, create, run, ports, jobs, work, requests: new BackupRequests(context, ports) };
}

describe('a job', () => {
  test('reports a damaged manifest', async () => {
    const { backups, target, manifest, run } = await start();
    backups.corrupt(first, 50);
    expect(await inspectBackup(target, summaryOf(manifest))).toMatchObject({ result: 'damaged' });
    await expect(createBackup(run, { policy })).rejects.toThrow('shortlink backup delete first');
    await expect(verifyBackup(run, observer)).rejects.toThrow(`backup first is damaged: ${first}`);
  });

  test('neither adopts nor deletes the newest backup of another job', async () => {
    const { backups, run } = await start({ id: 99 });
    await expect(createBackup(run, { policy })).rejects.toThrow('backup first already exists');
    await expect(deleteBackup(run)).rejects.toThrow('is always kept');
    expect(backups.head(first)).toBeDefined();
  });

  test('does not adopt the backup that a clone has made with the same job ID', async () => {
    const { run } = await start();
    await run.save((state) => ({ ...state, lineage: [{ branch: 'other', number: 1, id: 'other' }] }));
    await expect(createBackup(run, { policy })).rejects.toThrow(
      'another copy of this cluster has created backup first',
    );
  });

  test('does not report a deleted backup as damaged', async () => {
    await expect(verifyBackup((await start({ backup: 'old' })).run, observer)).rejects.toThrow('no longer exists');
  });

  test('does not prune if the store rejects the newest manifest', async () => {
    const { target, run } = await start();
    vi.spyOn(target.objects, 'get').mockRejectedValue(denied);
    await expect(pruneBackups(run, policy)).rejects.toBe(denied);
  });

  test('is abandoned after ten interruptions', async () => {
    expect((await (await start({ attempts: 10 })).work())?.message).toContain('interrupted 10 times');
  });

  test('changes nothing after its node has stopped', async () => {
    const { jobs, work } = await start();
    jobs.stop();
    expect(await work()).toMatchObject({ state: 'running' });
  });

  test('is resumed instead of failed if a shard is unavailable', async () => {
    const { context, work } = await start();
    vi.spyOn(context.history, 'assertOwn').mockRejectedValue(new ServiceError('unavailable', 'no leader'));
    expect(await work()).toMatchObject({ state: 'running', attempts: 1 });
  });

  test('that only prunes does not claim that a backup is complete', async () => {
    const { target, work } = await start({ kind: 'prune' });
    vi.spyOn(target.objects, 'list').mockRejectedValue(denied);
    expect(await work()).toMatchObject({ state: 'failed', message: 'no access' });
  });

  test('starts again if the shards change', async () => {
    const { chunks, context, role, run, changeMap } = await start();
    const read = context.shards.read.bind(context.shards);
    vi.spyOn(context.shards, 'read').mockImplementation(async (...request) => {
      changeMap({ shards: [...role.map.shards, ...role.map.shards] });
      return read(...request);
    });
    await expect(chunks.atRest(backupSource(run))).rejects.toThrow('the shards changed');
  });
});

describe('the check of a chunk in the object store', () => {
  test.each([true, false])('suspects only an unreadable chunk (readable: %s)', async (isReadable) => {
    const { context, manifest, run } = await start();
    const { object } = defined(manifest.shards[0]?.manifest.chunks[0], 'chunk');
    if (!isReadable) vi.spyOn(context.objects, 'getRange').mockRejectedValue(denied);
    const suspect = vi.fn<JobRun['suspect']>();
    await verifyOriginal({ ...run, suspect }, object);
    expect(suspect.mock.calls).toEqual(isReadable ? [] : [[object.name]]);
    expect((await run.save()).suspectChunks).toEqual(isReadable ? undefined : [object.name]);
  });

  test('is skipped if its shard no longer exists', async () => {
    const { chunks, run } = await start();
    expect(await chunks.atRest(originalsOf(run, 99))).toEqual(new Map());
  });

  test('does not delay the report of a damaged backup', async () => {
    const { chunks, backups, context, manifest, run } = await start();
    backups.delete(defined(manifest.shards[0]?.manifest.chunks[0], 'chunk').object.name);
    const read = vi.spyOn(context.objects, 'getRange');
    await expect(chunks.atRest(verifyBackup(run, observer))).rejects.toThrow('backup first is damaged');
    expect(read).not.toHaveBeenCalled();
  });
});

describe('a copy that fails its check', () => {
  test.each(['original', 'copy', 'access'] as const)('publishes no backup, and blames the %s', async (culprit) => {
    const { chunks, backups, target, manifest, create } = await start({ backup: 'second' });
    const { context } = defined(chunks.nodes[0], 'node');
    const chunk = defined(manifest.shards[0]?.manifest.chunks[0], 'chunk').object.name;
    backups.delete(chunk);
    const { objects } = culprit === 'original' ? context : target;
    const getRange = objects.getRange.bind(objects);
    vi.spyOn(objects, 'getRange').mockImplementation(async (name, ...rest) => {
      if (name === chunk && culprit === 'access') throw denied;
      return name === chunk ? undefined : getRange(name, ...rest);
    });
    const messages = { original: /^cannot copy/, copy: /^the backup store returns/, access: /^no access$/ };
    await expect(create()).rejects.toThrow(messages[culprit]);
    expect(namesIn(backups, backupsPrefix)).toEqual([first]);
  });
});

test('an inspection needs the same backup, but no objects', async () => {
  const { target, manifest } = await start();
  expect(await inspectBackup(target, { ...summaryOf(manifest), startedAtMs: 1 })).toMatchObject({ result: 'missing' });
  const empty = { ...manifest, name: 'empty', shards: [] };
  await putDocument(target, backupManifestName('empty'), empty);
  expect(await inspectBackup(target, summaryOf(empty))).toEqual({ result: 'present' });
});

test('backups are unknown until the newest has been inspected', async () => {
  const { run, nowMs } = await start();
  const state = { ...(await run.save()), inspection: undefined };
  expect(backupHealth(state, policy, nowMs)).toMatchObject([{ reason: 'BackupsUnknown' }]);
});

test('the health report distinguishes an old backup from one that is being replaced', async () => {
  const { run, nowMs } = await start();
  const state = await run.save();
  const present = { ...state, inspection: { result: 'present' } } as const;
  expect(backupHealth(present, { ...policy, intervalMs: 1000 }, nowMs + 86_400_000)[0]?.message).toContain(
    'is too old',
  );
  const damaged = { ...state, inspection: { result: 'damaged', message: 'damaged' } } as const;
  expect(backupHealth(damaged, policy, nowMs)[0]?.message).toContain('a new backup is in progress');
  expect([present, damaged].map(isDoubtful)).toEqual([false, true]);
});

test('a listing reads only manifests', async () => {
  const { backups, target } = await start();
  backups.put(`${backupsPrefix}notes.txt`, Uint8Array.of(1), 0);
  const get = vi.spyOn(target.objects, 'get');
  await listBackups(target);
  expect(get.mock.calls.map(([name]) => name)).toEqual([first]);
});

describe('requests', () => {
  test('that are concurrent and equal queue one job', async () => {
    const { requests, run } = await start();
    await Promise.all([1, 2].map(async () => requests.submit({ kind: 'create', backup: 'second' }, call)));
    expect((await run.save()).jobs.map(({ backup }) => backup)).toEqual(['first', 'second']);
  });

  test('return the pending job even if it has already stored its manifest', async () => {
    const { requests, run } = await start();
    expect(await requests.submit({ kind: 'create', backup: 'first' }, call)).toEqual(run.job);
  });

  test('are unavailable until the node has started', async () => {
    const { context, ports } = await start();
    const requests = new BackupRequests({ ...context, mayWrite: () => false }, ports);
    vi.spyOn(context.shards, 'map').mockReturnValue(undefined);
    await expect(requests.keepHistory({ skipDamaged: false, discardChanges: true }, call)).rejects.toThrow(
      'startup checks',
    );
    await expect(requests.status(call)).rejects.toThrow(ServiceError);
  });
});

describe('a programming error', () => {
  test('is not reported as a failure of the store', async () => {
    const { target, manifest, requests } = await start();
    vi.spyOn(target.objects, 'list').mockRejectedValue(bug);
    await expect(requests.list(call)).rejects.toBe(bug);
    await expect(inspectBackup(target, summaryOf(manifest))).rejects.toBe(bug);
    await expect(newFormationGuard('s3://a', async () => target.objects).rejectionReason()).rejects.toBe(bug);
  });

  test('is not reported as a lock problem', async () => {
    const { target, manifest, run } = await start();
    const locked = {
      name: first,
      size: 1,
      modifiedMs: 0,
      checksum: undefined,
      lock: { mode: 'COMPLIANCE', untilMs: 1 },
    } as const;
    vi.spyOn(target.objects, 'head').mockResolvedValueOnce(locked).mockRejectedValue(bug);
    await expect(extendLocks(run, manifest)).rejects.toBe(bug);
  });

  test.each(['read', 'update'] as const)('is fatal in the %s of the job queue', async (method) => {
    const { ports, work, onFatal } = await start();
    vi.spyOn(ports.record, method).mockRejectedValue(bug);
    await work();
    expect(onFatal).toHaveBeenCalledWith(bug);
  });

  test('is fatal in the search for the start of the retention window', async () => {
    const { context, role, onFatal } = await start();
    vi.spyOn(context.objects, 'list').mockRejectedValue(bug);
    await new WindowStart({ ...context, window: { ...context.window, lengthMs: 0 } }).earliestMs(role.map, 1000);
    expect(onFatal).not.toHaveBeenCalled();
    await new WindowStart({ ...context, window: { ...context.window, lengthMs: 1000 } }).earliestMs(role.map, 1000);
    expect(onFatal).toHaveBeenCalledWith(bug);
  });
});

test('a lock that already lasts longer is left alone', async () => {
  const { target, manifest, run } = await start();
  const extendLock = vi.fn<() => Promise<void>>();
  Object.assign(target.objects, { extendLock });
  vi.spyOn(target.objects, 'head').mockImplementation(async (name) => {
    return {
      name,
      size: 1,
      modifiedMs: 0,
      checksum: undefined,
      lock: { mode: 'COMPLIANCE', untilMs: name === first ? 1000 : 2000 },
    };
  });
  const lock = await extendLocks(run, manifest);
  expect([lock, extendLock.mock.calls]).toEqual([{ backup: 'first', untilMs: 1000 }, []]);
});

test('intact copies are not deleted and copied again', async () => {
  const { backups, create } = await start({ backup: 'second' });
  for (const name of namesIn(backups)) backups.delete(name);
  const deletion = vi.spyOn(backups, 'delete');
  await create();
  expect(deletion).not.toHaveBeenCalled();
});
