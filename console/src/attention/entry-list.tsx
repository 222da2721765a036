// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { OwnerName } from '../owners/owner-name.tsx';
import { session } from '../state/session.ts';
import { formatDate, plural } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { readableUrl } from '../text/readable-url.ts';
import { EntryActions } from './entry-actions.tsx';
import { keyOf } from './entry-key.ts';
import { reasonTexts } from './reason-texts.ts';
import type { EntryFocus } from './use-entry-focus.ts';

interface ListProps {
  readonly list: Api.AttentionList;
  readonly focus: EntryFocus;
}

export function EntryList({ list, focus }: ListProps): VNode {
  const { entries } = list;
  return (
    <>
      {entries.length > 0 && (
        <ul ref={focus.list}>
          {entries.map((entry) => (
            <li key={keyOf(entry)} onFocusIn={() => focus.onFocus(entry)}>
              <strong>{plural(entry.visitors, stillRedirects(entry) ? 'click' : 'visit')}</strong>
              <p class="breakable">
                {entry.link ? <PageLink code={entry.code} /> : <bdi>{linkName(entry.code)}</bdi>}{' '}
                <span class="muted">
                  <Problem {...entry} />
                  <Owner id={(entry.link ?? entry.suggestion)?.creatorId} />
                </span>
              </p>
              <EntryActions entry={entry} changesAll={list.view === 'unknownCodes' || list.otherOwners !== undefined} />
            </li>
          ))}
        </ul>
      )}
      {!list.complete && <small>Not all links could be examined, so entries may be missing.</small>}
      {list.hasMore && <small>More entries appear as you fix or dismiss these.</small>}
    </>
  );
}

function stillRedirects({ kind }: Api.AttentionEntry): boolean {
  return kind === 'deadDestination' || kind === 'expiring';
}

/** Names the owner, unless the user is acting for it. */
function Owner({ id }: { readonly id: string | undefined }): VNode | null {
  if (!id || id === session.value.user?.creatorId) return null;
  return (
    <>
      {' · '}
      <OwnerName id={id} />
    </>
  );
}

function PageLink({ code }: { readonly code: string }): VNode {
  return (
    <a href={`#/links/${code}`}>
      <bdi>{linkName(code)}</bdi>
    </a>
  );
}

function Problem({ kind, link, suggestion, alternatives, deadUrls }: Api.AttentionEntry): VNode {
  if (suggestion)
    return (
      <>
        does not exist, but resembles <PageLink code={suggestion.code} />
        {alternatives && ` and ${plural(alternatives.length, 'other link')}`}
      </>
    );
  if (link === undefined) return <>does not exist</>;
  if (deadUrls)
    return (
      <>
        leads to a dead page: <bdi>{deadUrls.map(readableUrl).join(', ')}</bdi>
      </>
    );
  if (link.expiresAt && kind === 'expiring') return <>expires on {formatDate(link.expiresAt)}</>;
  if (link.expiresAt && link.status === 'expired') return <>expired on {formatDate(link.expiresAt)}</>;
  if (link.validFrom && link.status === 'scheduled') return <>is scheduled for {formatDate(link.validFrom)}</>;
  return <>is {reasonTexts[link.status]?.toLowerCase()}</>;
}
