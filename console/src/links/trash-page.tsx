// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { undeleteLink } from '../link/link-actions.ts';
import { api } from '../state/api.ts';
import { canEdit, session } from '../state/session.ts';
import { capitalize } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { PageHeader } from '../ui/layout.tsx';
import { usePagedQuery } from '../ui/pager.tsx';
import { Empty, Loaded } from '../ui/states.tsx';
import { Time } from '../ui/time.tsx';
import { LinkSummary } from './link-summary.tsx';
import { PurgeDialog } from './purge-dialog.tsx';

export function TrashPage(): VNode {
  const query = usePagedQuery('trash', async (page, options) => api.listTrash(page, options));
  const [purging, setPurging] = useState<string>();
  return (
    <>
      <PageHeader title="Trash" subtitle="A restored link keeps its short URL and its history." />
      <Loaded query={query} subject="the trash">
        {({ links }) =>
          links.length === 0 ? (
            <Empty icon="trash" title={query.pager ? 'No links on this page' : 'The trash is empty'}>
              Recently deleted and expired links appear here.
            </Empty>
          ) : (
            <ul class="list" aria-label="Trash">
              {links.map((link) => (
                <li key={link.code}>
                  <LinkSummary link={link} />
                  <div class="badges">
                    <small>
                      {capitalize(link.reason)} <Time value={link.removedAt} />
                      {link.removedBy && ` by ${link.removedBy}`}
                    </small>
                  </div>
                  {canEdit() && (
                    <Button icon="undo" label={`Restore /${link.code}`} onClick={async () => undeleteLink(link)}>
                      Restore
                    </Button>
                  )}
                  {session.value.user?.role === 'admin' && (
                    <Button icon="trash" label={`Purge /${link.code}`} onClick={() => setPurging(link.code)} />
                  )}
                </li>
              ))}
            </ul>
          )
        }
      </Loaded>
      {query.pager}
      {purging && <PurgeDialog code={purging} onClose={() => setPurging(undefined)} />}
    </>
  );
}
