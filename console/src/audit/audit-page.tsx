// SPDX-License-Identifier: Apache-2.0
// The audit log, newest event first. Its filters are in the route, so a view can be bookmarked.
import type { Api } from '@shortlink/client';
import { eventPages } from '@shortlink/client/event-pages.ts';
import type { EventQuery } from '@shortlink/client/event-pages.ts';
import type { VNode } from 'preact';
import { api } from '../state/api.ts';
import { useDomains } from '../state/domains.ts';
import { route } from '../state/route.ts';
import { saveFile } from '../state/save-file.ts';
import { useStore } from '../state/store.ts';
import { useQuery } from '../state/use-query.ts';
import { capitalize, plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { PageHeader } from '../ui/layout.tsx';
import { usePagedQuery } from '../ui/pager.tsx';
import { Empty, Loaded, Notice } from '../ui/states.tsx';
import { AuditFilters, filterOf } from './audit-filters.tsx';
import { EventTable } from './event-table.tsx';

export function AuditPage(): VNode {
  const { params } = useStore(route);
  const domains = useDomains();
  const audit = useQuery('audit', async (options) => (await api.getCluster({}, options)).audit).data;
  const query = usePagedQuery(`${params} ${filterOf(params, domains).code}`, async (page, options) => {
    const { events, cursor, more } = await api.listEvents(
      { ...filterOf(params, domains), ...page, order: 'newest' },
      options,
    );
    return { events, nextCursor: more ? cursor : undefined };
  });
  return (
    <>
      <PageHeader title="Audit log" subtitle={subtitleOf(audit)}>
        <Button icon="download" onClick={async () => download(filterOf(params, domains))}>
          Export
        </Button>
      </PageHeader>
      {audit?.state === 'off' && (
        <Notice tone="warn">
          Changes are not audited. Set <code>events.keepDays</code> on all nodes.
        </Notice>
      )}
      {audit?.problem && <Notice tone="warn">{capitalize(audit.problem)}.</Notice>}
      <AuditFilters params={params} />
      <Loaded query={query} subject="the audit log">
        {({ events, nextCursor }) => {
          if (events.length > 0) return <EventTable events={events} />;
          return (
            <Empty icon="audit" title={params.size === 0 ? 'No events' : 'No matching events'}>
              {nextCursor === undefined
                ? 'Link changes, sign-ins and administrative requests appear here.'
                : 'Go to the next page to search older events.'}
            </Empty>
          );
        }}
      </Loaded>
      {query.pager}
    </>
  );
}

function subtitleOf(audit: Api.AuditStatus | undefined): string {
  const days = audit?.state === 'on' ? audit.keepDays : undefined;
  return `Who changed what, and when.${days === undefined ? '' : ` Events are kept for ${plural(days, 'day')}.`}`;
}

async function download(filter: EventQuery): Promise<void> {
  const parts: Blob[] = [];
  for await (const { events } of eventPages(api, filter))
    parts.push(new Blob(events.map((event) => `${JSON.stringify(event)}\n`)));
  saveFile('events.ndjson', parts);
}
