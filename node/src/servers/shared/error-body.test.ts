// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, it } from 'vitest';
import { Caller, replyTo } from '../../engine/client/calls.ts';
import { BackupRequests } from '../../engine/recovery/backup/jobs/backup-requests.ts';
import type { Backups } from '../../ports/backups.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import { problemResponse } from './error-body.ts';

it('the title of an unavailable error names the shard by default', () => {
  expect(problemResponse(new ServiceError('unavailable', 'no quorum')).body.title).toBe('Shard unavailable');
});

it.each([
  ['unavailable', 503, 'Backup store unavailable'],
  ['denied', 412, 'Precondition failed'],
] as const)(
  'a backup store error of kind "%s" keeps its HTTP status and title when it comes from another thread',
  async (kind, status, title) => {
    const openStore = async () => Promise.reject(new ObjectStoreError(kind, 'cannot list'));
    const clock = new ManualClock();
    const backups: Backups = new BackupRequests(
      { clock, timers: clock } as never,
      { openStore, url: 's3://backups' } as never,
    );
    const caller: Caller<Backups> = new Caller(
      (call) =>
        void replyTo(backups, call, { clock, onError: () => {} }).then((reply) =>
          caller.onReply(structuredClone(reply)),
        ),
      { name: 'backup', maxPending: 1, clock, timers: clock },
    );
    expect(await caller.call('list', { deadlineMs: clock.monotonicMs() + 5000 }).catch(problemResponse)).toMatchObject({
      body: { status, title },
    });
  },
);
