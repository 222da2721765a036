// SPDX-License-Identifier: Apache-2.0
// One row of the link list. Tab stops at its checkbox, its link and its menu, and arrow keys reach the rest.
import type { Api } from '@shortlink/client';
import { isAliasUrl } from '@shortlink/client/link-aliases.gen.ts';
import { teamNameOf } from '@shortlink/client/team-names.gen.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { shortUrl } from '../addresses/short-url.ts';
import { CampaignChips } from '../link/destination.tsx';
import { isEditable } from '../link/editable.ts';
import { ExpiryDialog } from '../link/expiry-dialog.tsx';
import { deleteLinks, setDisabled } from '../link/link-actions.ts';
import { ManagedBadge } from '../link/managed.tsx';
import { Restrictions } from '../link/restrictions.tsx';
import { targetProblem } from '../link/target-status.ts';
import { utmValuesOf } from '../link/utm.ts';
import { duplicateLink } from '../new-link/duplicate.ts';
import { QrDialog } from '../qr/qr-dialog.tsx';
import { isDomainRemoved } from '../state/domains.ts';
import { useOwnerNames } from '../state/owner-names.ts';
import { canEdit } from '../state/session.ts';
import { formatDate, plural } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { Button } from '../ui/button.tsx';
import { CopyButton, copyOrThrow } from '../ui/copy-button.tsx';
import { Icon } from '../ui/icon.tsx';
import { Menu } from '../ui/menu.tsx';
import { tintOf } from '../ui/tint.ts';
import { showToast } from '../ui/toasts.ts';
import { toggleOwner, toggleTag } from './filters.tsx';
import { statusLabels } from './find-links.ts';
import { LinkSummary } from './link-summary.tsx';
import { RowCheckbox } from './selection.tsx';
import type { Selection } from './selection.tsx';

interface RowProps {
  readonly link: Api.FoundLink;
  readonly selection: Selection;
}

const shownLabels = 2;
/** The statuses in which a link does not lead to its destination. */
const problems: Partial<Record<Api.LinkStatus, string | undefined>> = {
  ...statusLabels,
  active: undefined,
  scheduled: undefined,
};

export function LinkRow({ link, selection, domains }: RowProps & { readonly domains: readonly Api.Domain[] }): VNode {
  const { code, status, creatorId, keptUntil } = link;
  const isOrphan = isDomainRemoved(link, domains);
  const problem = isOrphan ? 'Domain removed' : (problems[status] ?? targetProblem(link));
  const isWorking = problem === undefined;
  return (
    <li data-working={isWorking}>
      <RowCheckbox link={link} selection={selection} />
      <LinkSummary link={link} copyButton={isWorking && <CopyButton text={shortUrl(code)} tabIndex={-1} isCompact />}>
        {problem && <span class={`badge status ${isOrphan || status === 'blocked' ? 'bad' : 'warn'}`}>{problem}</span>}
        {status === 'scheduled' && <span class="badge outlined">Scheduled</span>}
        {keptUntil && <span class="badge outlined">Kept until {formatDate(keptUntil)}</span>}
        <ManagedBadge creatorId={creatorId} />
        <Restrictions link={link} />
      </LinkSummary>
      <Labels link={link} />
      <div class="link-origin wide-only">{creatorId && <Owner id={creatorId} />}</div>
      <time class="link-created" dateTime={link.createdAt} title="Creation date">
        {formatDate(link.createdAt)}
      </time>
      <span class="link-clicks" data-any={(link.clicks ?? 0) > 0}>
        {isAliasUrl(link.url) ? (
          <span title="Its target counts the clicks">See target</span>
        ) : (
          plural(link.clicks ?? 0, 'click')
        )}
        {link.lastClickAt && (
          <time class="last-click" dateTime={link.lastClickAt} title="Last click">
            last {formatDate(link.lastClickAt)}
          </time>
        )}
      </span>
      <RowActions link={link} />
    </li>
  );
}

function Labels({ link: { url, tags = [] } }: { readonly link: Api.Link }): VNode {
  const shownTags = utmValuesOf(url).campaign === undefined ? shownLabels : shownLabels - 1;
  return (
    <div class="link-labels">
      <CampaignChips url={url} only={['campaign']} isLinked tabIndex={-1} />
      {tags.slice(0, shownTags).map((tag) => (
        <button
          key={tag}
          type="button"
          class="badge tinted truncate"
          style={tintOf(tag)}
          dir="auto"
          tabIndex={-1}
          title={`Filter by ${tag}`}
          onClick={() => toggleTag(tag)}
        >
          {tag}
        </button>
      ))}
      {tags.length > shownTags && (
        <span class="badge more" title={tags.slice(shownTags).join(', ')}>
          +{tags.length - shownTags}
        </span>
      )}
    </div>
  );
}

function Owner({ id }: { readonly id: string }): VNode {
  const name = useOwnerNames()(id);
  const initials = Array.from(name.matchAll(/(?:^|\s)(\p{L})/gu), ([, letter]) => letter).slice(0, 2);
  return (
    <button
      type="button"
      class="avatar tinted"
      style={tintOf(id)}
      tabIndex={-1}
      aria-label={`Owned by ${name}`}
      title={`Owned by ${name}`}
      data-initials={teamNameOf(id) === undefined ? initials.join('') : ''}
      onClick={() => toggleOwner(id)}
    >
      {teamNameOf(id) !== undefined && <Icon name="team" />}
    </button>
  );
}

function RowActions({ link }: Pick<RowProps, 'link'>): VNode {
  const { code, disabled, blocked } = link;
  const [dialog, setDialog] = useState<VNode>();
  const close = (): void => setDialog(undefined);
  const mayEdit = isEditable(link);
  const showQr = (): void => setDialog(<QrDialog link={link} onClose={close} />);
  const changeExpiry = (): void => setDialog(<ExpiryDialog links={[link]} onClose={close} />);
  const edit = (): void => location.assign(`#/links/${code}?tab=settings`);
  const copy = async (): Promise<void> => {
    await copyOrThrow(shortUrl(code));
    showToast({ text: `Copied ${shortUrl(code)}` });
  };
  return (
    <div class="row-actions">
      <span class="wide-only">
        <Button variant="quiet" icon="qr" label={`QR code for ${linkName(code)}`} tabIndex={-1} onClick={showQr} />
        {mayEdit && (
          <Button variant="quiet" icon="edit" label={`Edit ${linkName(code)}`} tabIndex={-1} onClick={edit} />
        )}
      </span>
      <Menu
        variant="quiet"
        label={`Actions for ${linkName(code)}`}
        items={[
          mayEdit && { label: 'Edit', icon: 'edit', onSelect: edit },
          { label: 'Copy short URL', icon: 'copy', onSelect: copy },
          { label: 'QR code', icon: 'qr', onSelect: showQr },
          canEdit() && !blocked && { label: 'Duplicate', icon: 'duplicate', onSelect: () => duplicateLink(link) },
          mayEdit && { label: 'Change expiry', icon: 'clock', onSelect: changeExpiry },
          mayEdit && {
            label: disabled ? 'Enable' : 'Disable',
            icon: disabled ? 'check' : 'block',
            onSelect: async () => setDisabled([link], !disabled),
          },
          mayEdit && { label: 'Delete', icon: 'trash', isDangerous: true, onSelect: async () => deleteLinks([link]) },
        ]}
      />
      {dialog}
    </div>
  );
}
