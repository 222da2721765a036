// SPDX-License-Identifier: Apache-2.0
// Verifies a backup as a sequence of checks: each object of a shard, and then its checkpoint as a whole. The rows of a
// chunk were verified when it was written, so a job may compare only its checksums. Checkpoints are always decoded.
// The last checks compare the same chunks in the object store with their checksums.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { bytesOf, objectsOf } from '../../../../core/backup/backup-contents.ts';
import type { BackedUpShard } from '../../../../core/backup/backup-contents.ts';
import { backupManifestName } from '../../../../core/backup/backup-names.ts';
import { damagedListedMax } from '../../../../core/backup/backup-state.ts';
import type { BackupState, DamagedObject } from '../../../../core/backup/backup-state.ts';
import type { ChunkObject } from '../../../../core/lifecycle/types.ts';
import { firstGeneration } from '../../../../core/statemachine/rows/keys.ts';
import { isDamage, ObjectMissingError } from '../../../cold/object-store/object-source.ts';
import { hotRows, placedRows } from '../../restore/hot-rows.ts';
import { readBackupManifest } from '../catalog.ts';
import { damageOf, damageOfBytes } from '../damage.ts';
import { BackupError } from './backup-ports.ts';
import type { BackupObserver, JobRun } from './backup-ports.ts';
import { originalsOf, verifyOriginal } from './verify-original.ts';

interface Check {
  /** The object that is reported if the check fails. */
  readonly name: string;
  readonly bytes: number;
  readonly findProblem: () => Promise<string | undefined>;
}

const problemMaxLength = 300;

/** Records the result in the state. @throws BackupError if an object is damaged, ObjectStoreError, ServiceError */
export async function verifyBackup(run: JobRun, observer: BackupObserver): Promise<void> {
  const { backup, verified } = run.job;
  const damaged: DamagedObject[] = [];
  for await (const { name, problem } of damageIn(run)) {
    observer.damaged(backup, { name, problem });
    damaged.push({ name, problem: problem.slice(0, problemMaxLength) });
  }
  const atMs = run.context.clock.nowMs();
  const verification = { backup, atMs, damagedCount: damaged.length, damaged: damaged.slice(0, damagedListedMax) };
  // An intact older backup proves nothing about the newest backup, so do not record such a result as the latest
  // verification. A backup that was overtaken counts, because a long verification would otherwise repeat forever.
  const counts = (state: BackupState): boolean =>
    damaged.length > 0 ||
    verified?.wasNewest === true ||
    backup === state.last?.name ||
    backup === state.verification?.backup;
  await run.save((state) => (counts(state) ? { ...state, verification } : state));
  const [first] = damaged;
  if (first === undefined) return;
  const others = damaged.length > 1 ? `, and ${damaged.length - 1} more objects` : '';
  throw new BackupError(`backup ${backup} is damaged: ${first.name} (${first.problem})${others}`);
}

async function* damageIn(run: JobRun): AsyncGenerator<DamagedObject> {
  const { target, job } = run;
  const manifest = await readBackupManifest(target, job.backup);
  if (manifest instanceof ObjectMissingError && (await run.save()).last?.name !== job.backup)
    throw new BackupError(`backup ${job.backup} no longer exists`);
  if (manifest instanceof Error) return yield { name: backupManifestName(job.backup), problem: manifest.message };
  const needsDecoding = await decodingRule(run);
  const ofBackup = manifest.shards.flatMap((shard) => checksOf(run, shard, needsDecoding));
  const checks = [...ofBackup, ...manifest.shards.flatMap((shard) => checksOfOriginals(run, shard))];
  const identity = `${manifest.clusterId} ${manifest.jobId} ${manifest.startedAtMs}`;
  const { verified } = job;
  const first = verified?.manifest === identity ? verified.checks : 0;
  const bytesDone = checks.slice(0, first).reduce((sum, { bytes }) => sum + bytes, 0);
  run.report({ bytes: bytesOf(objectsOf(manifest.shards)), bytesDone });
  let isIntact = true;
  for (const [i, { name, findProblem }] of checks.slice(first).entries()) {
    // The replacement of a damaged backup is more urgent, and is verified in turn.
    if (!isIntact && first + i >= ofBackup.length) return;
    const problem = await findProblem();
    isIntact &&= problem === undefined;
    if (problem !== undefined) yield { name, problem };
    // M-I15: The position never passes damage, so an attempt that resumes from it finds that damage again.
    if (isIntact && verified !== undefined)
      run.report({ verified: { ...verified, manifest: identity, checks: first + i + 1, attempt: job.attempts } });
  }
}

/** Matching checksums do not disprove damage that decoding has found, so a damaged chunk is always decoded again. */
async function decodingRule({ job, save }: JobRun): Promise<(chunk: string) => boolean> {
  if (job.checksums !== true) return () => true;
  const { damaged = [], damagedCount = 0 } = (await save()).verification ?? {};
  return (chunk) => damagedCount > damaged.length || damaged.some(({ name }) => name === chunk);
}

/** The order of the checks is part of the stored format, because a saved position counts them. */
function checksOf(run: JobRun, shard: BackedUpShard, needsDecoding: (chunk: string) => boolean): readonly Check[] {
  const { target, job } = run;
  let isIntact = true;
  const objects = objectsOf([shard]).map((one): Check => {
    const isByChecksum = one.kind === 'chunk' && !needsDecoding(one.object.name);
    const findProblem = async (): Promise<string | undefined> => {
      const damage = await (isByChecksum ? damageOfBytes(target, one.object) : damageOf(target, one));
      isIntact &&= damage === undefined;
      return damage?.message;
    };
    return { name: one.object.name, bytes: one.object.sizeBytes, findProblem };
  });
  const findProblem = async (): Promise<string | undefined> => (isIntact ? hotRowsProblem(run, shard) : undefined);
  return [...objects, { name: backupManifestName(job.backup), bytes: 0, findProblem }];
}

function checksOfOriginals(run: JobRun, { manifest }: BackedUpShard): readonly Check[] {
  let originals: ReadonlyMap<string, ChunkObject> | undefined;
  return manifest.chunks.map(({ object: { name } }) => {
    const findProblem = async (): Promise<undefined> => {
      originals ??= await originalsOf(run, manifest.shard);
      const original = originals.get(name);
      if (original !== undefined) await verifyOriginal(run, original);
    };
    return { name, bytes: 0, findProblem };
  });
}

/** Merges the checkpoint's parts and derives the index rows, as a restore does before writing the rows. */
async function hotRowsProblem(
  { target }: JobRun,
  { manifest, checkpoint }: BackedUpShard,
): Promise<string | undefined> {
  const scope = { shard: manifest.shard, slot: 0 };
  try {
    for await (const rows of hotRows(target, manifest, checkpoint)) {
      for (const row of rows) placedRows(scope, firstGeneration, row, {});
      await target.yieldThread();
    }
    return undefined;
  } catch (error) {
    if (!isDamage(error) && !(error instanceof DecodeError)) throw error;
    return `the checkpoint of shard ${manifest.shard} cannot be restored: ${error.message}`;
  }
}
