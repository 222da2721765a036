// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { aliasedCode } from '@shortlink/client/link-aliases.gen.ts';
import type { VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { shortUrl, withoutScheme } from '../addresses/short-url.ts';
import { LinkActivity } from '../attention/link-activity.tsx';
import { LinkStatistics } from '../clicks/link-statistics.tsx';
import { sampleTag } from '../clicks/statistics.tsx';
import { isEditable as mayEdit } from '../link/editable.ts';
import { ExpiryDialog } from '../link/expiry-dialog.tsx';
import { History } from '../link/history.tsx';
import { LinkForm, useHasEdits } from '../link/link-form.tsx';
import { loadLinkState } from '../link/link-state.ts';
import type { LinkState } from '../link/link-state.ts';
import { ManagedNotice } from '../link/managed.tsx';
import { RestoreButton } from '../link/restore-button.tsx';
import { listHref } from '../state/list-place.ts';
import { route, setParam } from '../state/route.ts';
import { canEdit } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { useQuery } from '../state/use-query.ts';
import { MissingLink, OtherOwnerNotice } from '../teams/switch-offers.tsx';
import { Button } from '../ui/button.tsx';
import { Icon } from '../ui/icon.tsx';
import { useTitle } from '../ui/layout.tsx';
import { Empty, Loaded, Notice } from '../ui/states.tsx';
import { Tabs } from '../ui/tabs.tsx';
import { AliasStatistics } from './aliases.tsx';
import { LinkHeader } from './link-header.tsx';

const tabs = ['analytics', 'settings', 'history'] as const;

/** The screen of one link. The tab is in the route, so other screens can open the form directly. */
export function LinkPage({ code }: { readonly code: string }): VNode {
  const query = useQuery(code, async (options) => loadLinkState(code, options));
  const title = withoutScheme(shortUrl(code));
  useTitle(title);
  return (
    <>
      <a class="back" href={listHref()}>
        <Icon name="back" />
        Back to links
      </a>
      {!query.data && <h1>{title}</h1>}
      <Loaded query={query} subject="the link">
        {(state) => (state ? <Details {...state} /> : <MissingLink code={code} />)}
      </Loaded>
    </>
  );
}

function Revive({ link, isDeleted }: { readonly link: Api.Link; readonly isDeleted: boolean }): VNode {
  const [isOpen, setOpen] = useState(false);
  if (isDeleted) return <RestoreButton links={[link]} />;
  return (
    <>
      <Button icon="clock" onClick={() => setOpen(true)}>
        Change expiry
      </Button>
      {isOpen && <ExpiryDialog links={[link]} onClose={() => setOpen(false)} />}
    </>
  );
}

function Details(state: LinkState): VNode {
  const { link, removal, obstacle } = state;
  const { params } = useStore(route);
  const tab = tabs.find((name) => params.has('tab', name)) ?? 'analytics';
  const hasEdits = useHasEdits(link.code);
  const isDeleted = removal?.action === 'deleted';
  const isEditable = mayEdit(link) && !isDeleted;
  useLayoutEffect(() => {
    if (isEditable) document.querySelector<HTMLElement>('.link-form textarea')?.focus();
  }, []);
  return (
    <>
      <LinkHeader {...state} isEditable={isEditable} />
      {obstacle && (
        <Notice tone="warn" action={removal && mayEdit(link) && <Revive link={link} isDeleted={isDeleted} />}>
          {obstacle.explanation}
        </Notice>
      )}
      {!isDeleted && <ManagedNotice creatorId={link.creatorId} />}
      <OtherOwnerNotice link={link} />
      <Tabs
        label="Link"
        tabs={[
          ['analytics', 'Analytics'],
          ['settings', hasEdits && tab !== 'settings' ? 'Settings (unsaved)' : 'Settings'],
          ['history', 'History'],
        ]}
        value={tab}
        onChange={(name) => setParam('tab', name === 'analytics' ? '' : name)}
      >
        {tab === 'analytics' && <LinkActivity code={link.code} />}
        {tab === 'analytics' && <Analytics {...state} />}
        {tab === 'settings' && !canEdit() && <small>Your role can view links, but not change them.</small>}
        {tab === 'settings' && <LinkForm link={link} isEditable={isEditable} />}
        {tab === 'history' && <History link={link} isEditable={isEditable} />}
      </Tabs>
    </>
  );
}

function Analytics({ link, removal }: LinkState): VNode {
  const target = aliasedCode(link.url, link.domain);
  if (target !== undefined) return <AliasStatistics link={link} target={target} />;
  if (removal?.action === 'deleted')
    return (
      <Empty icon="chart" title="No statistics in the trash">
        The clicks of this link are kept, and appear again when it is restored.
      </Empty>
    );
  return (
    <>
      {link.tags?.includes(sampleTag) && (
        <Notice tone="warn">This is a sample link. Its past clicks are invented.</Notice>
      )}
      <LinkStatistics link={link} canEdit={mayEdit(link)} />
    </>
  );
}
