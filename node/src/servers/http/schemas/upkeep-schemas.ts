// SPDX-License-Identifier: Apache-2.0
import type { CollectedObject, RepairOutcome, ScrubFinding, MaintenanceJob } from '../../../ports/chunk-maintenance.ts';
import { id, list, object, ref, text, timestamp, whole } from './schema-parts.ts';

const states: Readonly<Record<MaintenanceJob['state']['kind'], true>> = { running: true, done: true, failed: true };
const standings: Readonly<Record<CollectedObject['standing'], string>> = {
  garbage: 'a chunk that is no longer in use',
  orphan: 'it was never recorded as a chunk, and no longer can be',
};
const problems: Readonly<Record<ScrubFinding['problem'], string>> = {
  missing: 'a recorded chunk is not in the object store',
  corrupt: 'its content is not what was recorded',
  extra: 'it is in the object store and no longer in use',
  unreadable: 'reading it from the object store failed',
};
const repairs: Readonly<Record<RepairOutcome, string>> = {
  repaired: 'it was written again, or is being written',
  lost: 'no node has an intact copy',
  failed: 'the repair failed; try again',
};

function described(meanings: Readonly<Record<string, string>>): string {
  return Object.entries(meanings)
    .map(([name, meaning]) => `${name}: ${meaning}`)
    .join('; ');
}

const pending = {
  ...id,
  description: 'Unrecorded objects that are kept, because they are new or may still be recorded.',
};
const foreign = { ...id, description: 'Objects with names that the cluster does not use; they are left alone.' };
const flag = { type: 'boolean' } as const;

/** Schemas of the jobs that clean up and check chunks in the object store. */
export const upkeepSchemas = {
  CollectOrder: object({ dryRun: { ...flag, description: 'Only list what would be deleted.' } }, []),
  ScrubOrder: object({ repair: { ...flag, description: 'Repair missing and damaged chunks.' } }, []),
  CollectedObject: whole({
    name: text,
    sizeBytes: id,
    standing: { enum: Object.keys(standings), description: described(standings) },
    waitsFor: {
      enum: ['age', 'manifest', null],
      description:
        'Null: it was deleted, or would be. age: it was in use until a short time ago; manifest: no manifest without it has been written yet.',
    },
  }),
  ShardCollection: whole({ shard: id, objects: list(ref('CollectedObject')), pending, foreign, abortedUploads: id }),
  ScrubFinding: whole({
    name: text,
    problem: { enum: Object.keys(problems), description: described(problems) },
    detail: text,
    repair: { enum: [...Object.keys(repairs), null], description: described(repairs) },
  }),
  ShardScrub: whole({
    shard: id,
    checkedObjects: id,
    checkedBytes: id,
    findings: list(ref('ScrubFinding')),
    pending,
    foreign,
  }),
  UpkeepJob: whole({
    id: { ...id, description: 'Unique while the process runs.' },
    kind: { enum: ['gc', 'scrub'] },
    option: { ...flag, description: 'Value of dryRun for a gc job, of repair for a scrub job.' },
    state: { enum: Object.keys(states) },
    startedAt: timestamp,
    endedAt: { type: ['string', 'null'], format: 'date-time' },
    message: { type: ['string', 'null'], description: 'Why the job failed.' },
    progress: whole({ shards: id, shardsDone: id, bytes: id, bytesDone: id }),
    collections: { ...list(ref('ShardCollection')), description: 'Results of a gc job that is done.' },
    scrubs: { ...list(ref('ShardScrub')), description: 'Results of a scrub job that is done.' },
  }),
} as const;
