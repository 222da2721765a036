// SPDX-License-Identifier: Apache-2.0
// Creates, lists and revokes shared reports.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { OwnerName } from '../owners/owner-name.tsx';
import { api } from '../state/api.ts';
import { session } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { useSubmit } from '../state/use-submit.ts';
import { formatDate } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { CopyButton } from '../ui/copy-button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Select } from '../ui/select.tsx';
import { ErrorNotice, Loaded, Notice } from '../ui/states.tsx';

type Subject = Readonly<Partial<Record<'code' | 'tag' | 'creatorId', string | undefined>>>;

const lifetimes = [
  [0, 'Never'],
  [7, 'In 7 days'],
  [30, 'In 30 days'],
  [90, 'In 90 days'],
] as const;

const obstacles: Readonly<Partial<Record<Api.SharedReport['status'], string>>> = {
  linkUnavailable: 'The link was deleted, blocked or transferred.',
  issuerUnauthorized: 'The user who shared it no longer has access.',
};

/** Returns the only owner whose links the user can share, if they are restricted. */
function onlyOwner(): string | undefined {
  const { role, creatorId } = session.value.user ?? {};
  return role === 'member' || role === 'contributor' ? creatorId : undefined;
}

/** Without a subject, the dialog lists the reports of all links and tags. */
export function ShareButton({ subject }: { readonly subject: Subject | undefined }): VNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button icon="share" onClick={() => setOpen(true)}>
        Share
      </Button>
      {isOpen && <ShareDialog subject={subject} onClose={() => setOpen(false)} />}
    </>
  );
}

function ShareDialog({
  subject,
  onClose,
}: {
  readonly subject: Subject | undefined;
  readonly onClose: () => void;
}): VNode {
  const [created, setCreated] = useState<Api.CreatedSharedReport>();
  const query = useQuery('reports', async (options) => {
    const reports: Api.SharedReport[] = [];
    let cursor: string | undefined;
    do {
      const page = await api.listSharedReports({ code: subject?.code, tag: subject?.tag, cursor }, options);
      reports.push(...page.reports);
      cursor = page.nextCursor;
    } while (cursor !== undefined);
    return reports.toSorted((a, b) => b.createdAt.localeCompare(a.createdAt));
  });
  const onRevoked = (id: string): void => setCreated((last) => (last?.id === id ? undefined : last));
  return (
    <Dialog title="Share statistics" onClose={onClose}>
      {session.value.user?.authentication === false ? (
        <Notice tone="warn">Sharing needs authentication. Without it, anyone who can open a report is an admin.</Notice>
      ) : subject === undefined ? (
        <p class="muted">
          Select a tag or a link, and then Share, to create a read-only page for someone without an account.
        </p>
      ) : (
        <NewReport subject={subject} onCreated={setCreated} />
      )}
      {created && <Created report={created} />}
      <Loaded query={query} subject="the shared reports">
        {(reports) =>
          reports.length > 0 && (
            <ul class="shared-reports" aria-label="Shared reports">
              {reports.map((report) => (
                <Report key={report.id} report={report} onRevoked={onRevoked} />
              ))}
            </ul>
          )
        }
      </Loaded>
    </Dialog>
  );
}

function NewReport(props: {
  readonly subject: Subject;
  readonly onCreated: (report: Api.CreatedSharedReport) => void;
}): VNode {
  const [days, setDays] = useState<number>(0);
  const subject = { ...props.subject, creatorId: onlyOwner() ?? props.subject.creatorId };
  const { submit, isBusy, error } = useSubmit(async () => {
    const expiresAt = days === 0 ? undefined : new Date(Date.now() + days * 86_400_000).toISOString();
    props.onCreated(await api.createSharedReport({ body: { ...subject, expiresAt } }));
  });
  return (
    <>
      <p>
        Anyone with the URL can see the statistics of <Covered {...subject} />
        {subject.tag !== undefined && ', now and in the future'}.
      </p>
      <small>
        It shows codes, titles and UTM values for any period, without your other filters. Destinations and owners stay
        private.
      </small>
      <div class="new-report">
        <Select label="Expires" value={days} options={lifetimes} onChange={setDays} />
        <Button icon="plus" isBusy={isBusy} onClick={() => submit(new Event('submit'))}>
          Create URL
        </Button>
      </div>
      <ErrorNotice error={error} />
    </>
  );
}

function Covered({ code, tag, creatorId }: Subject): VNode {
  if (code !== undefined) return <strong>/{code}</strong>;
  return (
    <>
      the links of {creatorId === undefined ? 'all owners' : <OwnerName id={creatorId} />} that are tagged{' '}
      <strong>
        <bdi>{tag}</bdi>
      </strong>
    </>
  );
}

function Created({ report: { token, url } }: { readonly report: Api.CreatedSharedReport }): VNode {
  const address = url ?? new URL(`#/shared/${token}`, location.href).href;
  return (
    <div class="field" role="status">
      <div class="secret">
        <code class="grow">{address}</code>
        <CopyButton text={address} />
      </div>
      <small>Copy the URL now. It is not shown again.</small>
    </div>
  );
}

function Report({
  report,
  onRevoked,
}: {
  readonly report: Api.SharedReport;
  readonly onRevoked: (id: string) => void;
}): VNode {
  const { id, code, tag, creatorId, status, createdAt, createdBy, expiresAt } = report;
  const name = code === undefined ? `Tag ${tag}` : `/${code}`;
  const { submit, isBusy, error } = useSubmit(async () => {
    if (!confirm(`Revoke this URL of ${name}? It stops working at once. This cannot be undone.`)) return;
    await api.revokeSharedReport({ id });
    onRevoked(id);
  });
  return (
    <li>
      <div class="grow">
        <strong>
          <bdi>{name}</bdi>
        </strong>{' '}
        {tag !== undefined && (
          <span class="muted">{creatorId === undefined ? 'All owners' : <OwnerName id={creatorId} />}</span>
        )}
        <small>
          <code>slr_{id}</code> · {expiresAt === undefined ? 'No expiry' : `Expires ${formatDate(expiresAt)}`}
        </small>
        <small>
          Shared {formatDate(createdAt)} by <OwnerName id={createdBy} />
        </small>
        {status !== 'active' && <small class="caution">Suspended. {obstacles[status]}</small>}
        <ErrorNotice error={error} />
      </div>
      {(onlyOwner() ?? creatorId) === creatorId && (
        <Button variant="danger" isBusy={isBusy} onClick={() => submit(new Event('submit'))}>
          Revoke
        </Button>
      )}
    </li>
  );
}
