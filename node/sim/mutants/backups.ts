// SPDX-License-Identifier: Apache-2.0
// Mutants that break scrubs, backups, restores or the formation guard. The guard checks the object store before a
// cluster forms.
import type { Mutant, Mutation } from '../run/mutant.ts';
import { quietChunks } from './base/profiles.ts';

/** Destroys all machines at the end of the run, so that the cluster must be rebuilt from the object store. */
const rebuilt: Mutation = { profile: quietChunks({ isRebuilt: true }) };
/** Like `rebuilt`, but also restores a backup afterwards. */
const backedUp: Mutation = { profile: quietChunks({ isRebuilt: true, isBackedUp: true }) };
const scrubbed: Mutation = { profile: quietChunks({ isScrubbed: true }) };

export const backupMutants: readonly Mutant[] = [
  {
    name: 'a scrub trusts the object metadata',
    knownFrom: 'docs/operations/object-store.md: a scrub reads every byte of every object',
    breaks: 'scrub',
    source: [
      {
        file: 'engine/cold/maintenance/scrub-shard.ts',
        from: 'await verifyObject(context, object, objectSource(context.objects, object.name, object.sizeBytes));',
        to: 'await context.objects.head(object.name, { timeoutMs: 10_000 });',
      },
    ],
    mutation: scrubbed,
  },
  {
    name: 'a repair leaves the damaged object in place',
    knownFrom: 'docs/operations/object-store.md: a repair replaces the damaged object',
    breaks: 'scrub',
    source: [
      {
        file: 'engine/cold/maintenance/repair-object.ts',
        from: "if (kind === 'chunk') return await rewriteChunk(context, shard, referenced.record);",
        to: "if (kind === 'chunk') return 'repaired';",
      },
    ],
    mutation: scrubbed,
  },
  {
    name: 'a checkpoint releases objects that it still needs',
    knownFrom: 'invariant M-I4: an object is never deleted while the newest checkpoint references it',
    breaks: 'rebuild',
    alsoAccepts: ['durability', 'linearizability', 'batches'],
    source: [
      {
        file: 'core/backup/checkpoint-plan.ts',
        from: '[...next.parts.map(({ object }) => object.name), ...old.map(({ name }) => name)]',
        to: 'old.map(({ name }) => name)',
      },
      // Removes the one-hour delay, which is longer than a run.
      { file: 'core/backup/checkpoint-plan.ts', from: 'number = hourMs;', to: 'number = 0;' },
    ],
    mutation: rebuilt,
  },
  {
    name: 'a rebuild copies chunks without their last byte',
    knownFrom: 'docs/spec/manifest.md: a rebuild copies the chunks, or uses them in place',
    breaks: 'rebuild',
    source: [
      {
        file: 'engine/cold/object-store/copy-object.ts',
        from: 'Math.min(pieceBytes, object.sizeBytes - offset)',
        to: 'Math.min(pieceBytes, object.sizeBytes - offset - 1)',
      },
    ],
    mutation: rebuilt,
  },
  {
    name: 'a rebuild begins with the oldest manifest',
    knownFrom: 'invariant M-I2: a rebuild restores each shard to its newest checkpoint',
    breaks: 'batches',
    alsoAccepts: ['durability', 'linearizability'],
    source: [
      {
        file: 'engine/recovery/restore/read-backup.ts',
        from: 'for (const { name } of listed) {',
        to: 'for (const { name } of listed.toReversed()) {',
      },
    ],
    mutation: rebuilt,
  },
  {
    name: 'a rebuild restores only the chunks',
    knownFrom: 'invariant M-I2: a rebuild restores each shard to its newest checkpoint',
    breaks: 'durability',
    alsoAccepts: ['linearizability', 'batches'],
    source: [
      {
        file: 'engine/recovery/restore/restore-shard.ts',
        from: 'for (const row of rows) hot.add(row);',
        to: 'rows.splice(0);',
      },
    ],
    mutation: rebuilt,
  },
  {
    name: 'a leader extends a checkpoint of another history',
    knownFrom: 'release 0.6, which compared only log indexes after volumes were rolled back (M-I13)',
    breaks: 'one history',
    source: [
      {
        file: 'engine/cold/object-store/history-guard.ts',
        from: 'const current = await this.#callMeta(',
        to: 'return { timeline, sequence: 0 }; const current = await this.#callMeta(',
      },
      {
        file: 'engine/recovery/backup/shard-history.ts',
        from: 'document !== undefined && this.#contradicts(',
        to: 'false && this.#contradicts(',
      },
      {
        file: 'engine/recovery/backup/shard-checkpoints.ts',
        from: 'this.#history.canExtend(before.manifest)',
        to: 'true',
      },
    ],
    mutation: { profile: quietChunks({ isRebuilt: true, isRolledBack: true }) },
  },
  {
    name: 'a backup stores its manifest before its objects',
    knownFrom: 'invariant M-I10: a backup is complete or does not exist',
    breaks: 'complete backups',
    source: [
      {
        file: 'engine/recovery/backup/jobs/create-backup.ts',
        from: 'run.report({ bytes: copiedBytes + bytesOf(unchecked) });',
        to: 'await publish(run, manifest);',
      },
    ],
    mutation: backedUp,
  },
  {
    name: 'pruning deletes a chunk that another backup shares',
    knownFrom: 'invariant M-I11: an object is never deleted while a backup references it',
    breaks: 'complete backups',
    source: [
      {
        file: 'engine/recovery/backup/jobs/prune-backups.ts',
        from: 'await deleteAll(run, [backupManifestName(job.backup)]);',
        to:
          'await deleteAll(run, [backupManifestName(job.backup), ' +
          "...objectsOf(manifest.shards).filter(({ kind }) => kind === 'chunk').map(({ object }) => object.name)]);",
      },
    ],
    mutation: backedUp,
  },
  {
    name: 'the formation guard detects only clusters whose ids begin with a digit',
    likelySeed: 2,
    knownFrom:
      'docs/spec/formation.md: a new cluster does not form if the object store has a manifest of another cluster',
    breaks: 'formation guard',
    source: [{ file: 'engine/recovery/backup/find-clusters.ts', from: "'0123456789abcdef'", to: "'0123456789'" }],
    mutation: rebuilt,
  },
];
