// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { unpackDirectory } from './archive.ts';
import { backupEnv } from './backup.ts';
import { unchangedAnswers } from './migrated-keys.ts';
import type { QueryResult, RecordedResponses } from './questions.ts';
import type { ReleasedVersion } from './releases.ts';
import { signInEnv } from './write-ownership.ts';

/** Restores the default rate of chunk I/O. The recorded configuration limits it to 64 KiB/s, to prolong merges. */
export const defaultChunkRate = { SHORTLINK_CHUNKS_BYTES_PER_SECOND: '33554432' } as const;

/** The upgrade step of a cluster that has both a provider and invited people. */
export const admitsGuests = { SHORTLINK_AUTH_INVITATIONS: 'true' } as const;

export interface RecordedVolumes extends RecordedResponses {
  /** Unlike `answers`, this includes those that the migration of keys changes. */
  readonly allAnswers: readonly QueryResult[];
  /** A new temporary directory with the volumes and their object stores. */
  readonly data: string;
  /** The environment variables that nodes need in order to run on these volumes. */
  readonly env: Readonly<Record<string, string>>;
  /** Those for a node that is restored from the backup. */
  readonly restoredEnv: Readonly<Record<string, string>>;
}

export function unpackVolumes(version: ReleasedVersion): RecordedVolumes {
  const directory = join(import.meta.dirname, '..', version.replace(/\.0$/, ''), 'volumes');
  const recorded = JSON.parse(readFileSync(join(directory, 'answers.json'), 'utf8')) as RecordedResponses;
  const data = mkdtempSync(join(tmpdir(), 'shortlink-released-'));
  unpackDirectory(join(directory, 'data.tar.zst'), data);
  const signIn = recorded.signIn === undefined ? {} : { ...signInEnv(data, recorded.signIn), ...admitsGuests };
  const unchanged = {
    answers: unchangedAnswers(recorded.answers, recorded.signIn !== undefined).map(withoutScanCursor),
    ...(recorded.restored && {
      restored: unchangedAnswers(recorded.restored, recorded.signIn !== undefined).map(withoutScanCursor),
    }),
  };
  return {
    ...recorded,
    ...unchanged,
    allAnswers: recorded.answers,
    data,
    env: { ...signIn, ...(recorded.restored && backupEnv(data)) },
    restoredEnv: signIn,
  };
}

/** Where a page of a ban's scan ends depends on the shards and on the feature level. */
function withoutScanCursor({ question, answer }: QueryResult): QueryResult {
  if (!('path' in question) || !question.path.endsWith(':blockMatching')) return { question, answer };
  const text = JSON.stringify(answer, (name, value: unknown) => (name === 'nextCursor' ? undefined : value));
  return { question, answer: JSON.parse(text) };
}
