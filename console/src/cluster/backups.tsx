// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { ComponentChildren, VNode } from 'preact';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import type { Query } from '../state/use-query.ts';
import { hasKind } from '../text/error-kind.ts';
import { capitalize, formatBytes, formatTime, plural } from '../text/format.ts';
import { Card, Table } from '../ui/layout.tsx';
import { Notice } from '../ui/states.tsx';
import { Time } from '../ui/time.tsx';

interface Row {
  readonly id: string;
  readonly when: ComponentChildren;
  readonly details: ComponentChildren;
}

/** Loads the status of backups, which only admins may read. It is null if the cluster has no object store. */
export function useBackupStatus(): Query<Api.BackupStatus | null> {
  return useQuery('backups', async (options) =>
    api.getBackupStatus({}, options).catch((cause: unknown) => {
      if (hasKind(cause, 'precondition-failed')) return null;
      throw cause;
    }),
  );
}

/** Shows what the cluster can be restored from. */
export function Backups(): VNode | null {
  const { data: status, error } = useBackupStatus();
  if (status === undefined && error === undefined) return null;
  const gap = status === undefined ? undefined : missingBackup(status);
  return (
    <Card title="Backups">
      {error !== undefined && <Notice tone="warn">Could not load the status of backups.</Notice>}
      {gap && <Notice tone="warn">{gap}</Notice>}
      {status?.problem !== undefined && <Notice tone="warn">{capitalize(status.problem.message)}.</Notice>}
      {status?.warning !== undefined && <Notice tone="warn">{capitalize(status.warning)}.</Notice>}
      {status && (
        <Table
          rows={rowsOf(status)}
          columns={{
            Item: ({ id }) => <strong>{id}</strong>,
            Time: ({ when }) => when,
            Details: ({ details }) => details,
          }}
        />
      )}
    </Card>
  );
}

function missingBackup(status: Api.BackupStatus | null): string | undefined {
  if (status === null) return 'No backups. They require an object store, and this cluster has none.';
  if (status.url === undefined) return 'No backups. Set backup.url to keep a copy outside the cluster’s object store.';
  return status.last === undefined && status.problem === undefined ? 'No backup has completed yet.' : undefined;
}

function rowsOf({ windowMs, earliest, url, last, verification, problem, jobs }: Api.BackupStatus): readonly Row[] {
  const withoutStart = windowMs === 0 ? 'No retention window' : 'The earliest time is not known yet';
  const window: Row = {
    id: 'Point-in-time restore',
    when: earliest === undefined ? '–' : `From ${formatTime(earliest)}`,
    details: earliest === undefined ? withoutStart : 'Any time since then',
  };
  if (url === undefined) return [window];
  const isIntact = verification?.damagedCount === 0;
  const intactTone = problem === undefined ? 'good' : '';
  const intactText = problem === undefined ? 'Intact' : 'Intact at that time';
  const running = jobs.filter(({ state }) => state === 'running');
  return [
    window,
    {
      id: 'Last backup',
      when: last === undefined ? 'Never' : <Time value={last.startedAt} />,
      details: last === undefined ? url : `${last.name}, ${formatBytes(last.bytes)} in ${url}`,
    },
    {
      id: 'Last verification',
      when: verification === undefined ? 'Never' : <Time value={verification.at} />,
      details: verification !== undefined && (
        <>
          {verification.backup}{' '}
          <span class={`badge ${isIntact ? intactTone : 'bad'}`}>
            {isIntact ? intactText : plural(verification.damagedCount, 'damaged object')}
          </span>
        </>
      ),
    },
    ...running.map(({ kind, backup, requestedAt, bytes, bytesDone }) => ({
      id: 'In progress',
      when: <Time value={requestedAt} />,
      details: `${capitalize(kind)} ${backup}: ${formatBytes(bytesDone)} of ${formatBytes(bytes)} read`,
    })),
  ];
}
