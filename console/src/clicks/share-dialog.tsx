// SPDX-License-Identifier: Apache-2.0
// Creates, lists, takes over and revokes shared reports.
import type { Api } from '@shortlink/client';
import { reportUrl, spannedDomains } from '@shortlink/client/shared-reports.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { useCoveredLinks } from '../owners/covered-links.ts';
import { OwnerName } from '../owners/owner-name.tsx';
import { api } from '../state/api.ts';
import { useDomains } from '../state/domains.ts';
import { session } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { useSubmit } from '../state/use-submit.ts';
import { formatDate } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { CopyButton } from '../ui/copy-button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { ErrorNotice, Loaded, Notice } from '../ui/states.tsx';
import { NewReport } from './new-report.tsx';
import type { CreatedReport } from './new-report.tsx';
import { LimitForm } from './report-domain.tsx';
import { allReports, apiOf, domainLabel, isRestricted, ownOwners, subjectName } from './report-subject.ts';
import type { Subject } from './report-subject.ts';

const obstacles: Readonly<Partial<Record<Api.SharedReport['status'], string>>> = {
  linkUnavailable: 'The link was deleted, blocked or transferred.',
  issuerUnauthorized: 'The user who shared it no longer has access.',
};

/** Without a link, tag or campaign, the dialog lists the reports of all subjects. */
export function ShareButton({ subject }: { readonly subject: Subject }): VNode {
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

function ShareDialog({ subject, onClose }: { readonly subject: Subject; readonly onClose: () => void }): VNode {
  const [created, setCreated] = useState<CreatedReport>();
  const owners = useQuery('owners', ownOwners).data ?? [];
  const query = useQuery('reports', async (options) => allReports({ ...subject, includeTokens: true }, options));
  const limits = JSON.stringify(query.data?.map(({ id, domain }) => [id, domain]) ?? []);
  const spanned = useQuery(limits, async (options) => spannedDomains(api, query.data ?? [], options)).data;
  const onRevoked = (id: string): void => setCreated((last) => (last?.id === id ? undefined : last));
  return (
    <Dialog title="Share statistics" hasPrimaryButton={created === undefined} onClose={onClose}>
      {session.value.user?.authentication === false ? (
        <Notice tone="warn">Sharing needs authentication. Without it, anyone who can open a report is an admin.</Notice>
      ) : created ? (
        <Created url={created.url} isShownOnce={query.data?.some(({ id, token }) => id === created.id && !token)} />
      ) : (
        <NewReport subject={subject} onCreated={setCreated} />
      )}
      <Loaded query={query} subject="the shared reports">
        {(reports) =>
          reports.length > 0 && (
            <ul class="shared-reports" aria-label="Shared reports">
              {reports.map((report) => (
                <Report
                  key={report.id}
                  report={report}
                  spanned={spanned?.get(report.id)}
                  canChange={!isRestricted() || owners.some((id) => id === report.creatorId)}
                  onRevoked={onRevoked}
                />
              ))}
            </ul>
          )
        }
      </Loaded>
    </Dialog>
  );
}

/** The form that had the focus is gone. */
function focusButton(element: HTMLElement | null): void {
  element?.querySelector('button')?.focus();
}

function Created({ url, isShownOnce }: { readonly url: string; readonly isShownOnce: boolean | undefined }): VNode {
  return (
    <div class="field" role="status" ref={focusButton}>
      <div class="secret">
        <code class="grow">{url}</code>
        <CopyButton text={url} />
      </div>
      <small>{isShownOnce ? 'Copy the URL now. It is not shown again.' : 'Only you can copy this URL again.'}</small>
    </div>
  );
}

function Report({
  report,
  spanned,
  canChange,
  onRevoked,
}: {
  readonly report: Api.SharedReport;
  /** The domains of its links, if there are several. */
  readonly spanned: readonly string[] | undefined;
  readonly canChange: boolean;
  readonly onRevoked: (id: string) => void;
}): VNode {
  const { id, token, code, title, creatorId, domain, status } = report;
  const [isEditing, setEditing] = useState(false);
  const hasChoice = useDomains().length > 1 || (domain ?? spanned) !== undefined;
  const name = title ?? subjectName(report);
  const links = useCoveredLinks(creatorId);
  const { submit, isBusy, error } = useSubmit(async () => {
    if (!confirm(`Revoke this URL of ${name}, a report on ${links}? It stops working at once. This cannot be undone.`))
      return;
    await apiOf(creatorId).revokeSharedReport({ id });
    onRevoked(id);
  });
  const takeOver = useSubmit(async () => {
    if (!confirm(`Take over ${name}? Its URL works again for everyone who has it, including its former sender.`))
      return;
    await apiOf(creatorId).updateSharedReport({ id, body: { takeOver: true } });
  });
  return (
    <li>
      <div class="grow">
        <strong title={`Its URL contains slr_${id}`}>
          <bdi>{name}</bdi>
        </strong>{' '}
        {code === undefined && (
          <span class="muted">{creatorId === undefined ? 'All owners' : <OwnerName id={creatorId} />}</span>
        )}
        <Details report={report} />
        {domain === undefined && spanned && (
          <small class="caution">Its links are on several domains: {spanned.map(domainLabel).join(', ')}.</small>
        )}
        <ErrorNotice error={error ?? takeOver.error} />
        {isEditing && <LimitForm report={report} onDone={() => setEditing(false)} />}
      </div>
      {canChange && (
        <div class="stack">
          {token && <CopyButton text={reportUrl({ ...report, token }, location.href)} />}
          {code === undefined && hasChoice && <Button onClick={() => setEditing(!isEditing)}>Domain</Button>}
          {status === 'issuerUnauthorized' && (
            <Button isBusy={takeOver.isBusy} onClick={() => takeOver.submit(new Event('submit'))}>
              Take over
            </Button>
          )}
          <Button variant="danger" isBusy={isBusy} onClick={() => submit(new Event('submit'))}>
            Revoke
          </Button>
        </div>
      )}
    </li>
  );
}

function Details({ report }: { readonly report: Api.SharedReport }): VNode {
  const { title, domain, status, needsSignIn, signInBy, createdAt, createdBy, expiresAt } = report;
  return (
    <>
      <small>
        {title !== undefined && `${subjectName(report)} · `}
        {domain !== undefined && `${domainLabel(domain)} only · `}
        {expiresAt === undefined ? 'No expiry' : `Expires ${formatDate(expiresAt)}`}
        {signInBy !== undefined &&
          signInBy <= (expiresAt ?? signInBy) &&
          ` · Its sender must sign in by ${formatDate(signInBy)}`}
      </small>
      <small>
        Shared {formatDate(createdAt)} by <OwnerName id={createdBy} />
      </small>
      {status !== 'active' && (
        <small class="caution">
          Suspended. {needsSignIn ? 'It resumes when the user who shared it signs in again.' : obstacles[status]}
        </small>
      )}
    </>
  );
}
