// SPDX-License-Identifier: Apache-2.0
// Identifies a link at the top of its screen, with its status and actions.
import type { Api } from '@shortlink/client';
import { splitCode } from '@shortlink/client/codes.ts';
import { isAliasUrl } from '@shortlink/client/link-aliases.gen.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { shortUrl, shownHost } from '../addresses/short-url.ts';
import { AliasDialog } from '../link/alias-dialog.tsx';
import { BlockDialog } from '../link/block-dialog.tsx';
import { CampaignChips, DestinationText } from '../link/destination.tsx';
import { deleteLinks, setDisabled } from '../link/link-actions.ts';
import type { LinkState } from '../link/link-state.ts';
import { Restrictions } from '../link/restrictions.tsx';
import { PurgeDialog } from '../links/purge-dialog.tsx';
import { duplicateLink } from '../new-link/duplicate.ts';
import { OwnerName } from '../owners/owner-name.tsx';
import { TransferDialog } from '../owners/transfer-dialog.tsx';
import { QrDialog, QrThumbnail } from '../qr/qr-dialog.tsx';
import { nodeSettings } from '../state/node-settings.ts';
import { canEdit, session } from '../state/session.ts';
import { Button } from '../ui/button.tsx';
import { CopyButton } from '../ui/copy-button.tsx';
import { Icon } from '../ui/icon.tsx';
import { Menu } from '../ui/menu.tsx';
import type { MenuItem } from '../ui/menu.tsx';
import { Time } from '../ui/time.tsx';
import { tintOf } from '../ui/tint.ts';
import { AliasList } from './aliases.tsx';
import { ResetClicksDialog } from './reset-clicks-dialog.tsx';

export function LinkHeader({
  link,
  removal,
  obstacle,
  isEditable,
}: LinkState & { readonly isEditable: boolean }): VNode {
  const { code, title, url, creatorId, tags = [] } = link;
  const isDeleted = removal?.action === 'deleted';
  const { path, domain } = splitCode(code);
  const [dialog, setDialog] = useState<VNode>();
  const close = (): void => setDialog(undefined);
  const showQr = (): void => setDialog(<QrDialog link={link} onClose={close} />);
  const menu = <Menu label="More actions" items={actionsOf({ link, removal }, isEditable, setDialog)} />;
  return (
    <header class="link-header">
      <button
        type="button"
        class="qr-thumbnail wide-only"
        aria-label="Design the QR code"
        disabled={isDeleted}
        onClick={showQr}
      >
        <QrThumbnail code={code} />
      </button>
      <div class="grow">
        <h1>
          <span class="muted">{shownHost(domain)}/</span>
          <bdi>{path}</bdi>
        </h1>
        {title && <bdi class="link-title truncate">{title}</bdi>}
        <DestinationText url={url} />
        <div class="badges">
          <span class={`badge ${obstacle ? 'warn' : 'good'}`}>{obstacle?.label ?? 'Active'}</span>
          {!isDeleted && <Restrictions link={link} />}
          <CampaignChips url={url} only={['source', 'medium', 'campaign']} isLinked />
          {tags.map((tag) => (
            <TagLink key={tag} tag={tag} />
          ))}
        </div>
        <small>
          Created <Time value={link.createdAt} />
          {creatorId && (
            <>
              {' '}
              · Owned by <OwnerName id={creatorId} />
            </>
          )}
          <AliasList link={link} />
        </small>
      </div>
      {!isDeleted && (
        <div class="actions">
          <CopyButton text={shortUrl(code)} />
          <Button icon="qr" onClick={showQr}>
            QR code
          </Button>
          <OpenButton link={link} isPreview={!isAliasUrl(url) && (obstacle ?? link.maxVisits) !== undefined} />
          {menu}
        </div>
      )}
      {isDeleted && menu}
      {dialog}
    </header>
  );
}

function TagLink({ tag }: { readonly tag: string }): VNode {
  return (
    <a class="badge tinted truncate" style={tintOf(tag)} dir="auto" href={`#/?${new URLSearchParams({ tag })}`}>
      {tag}
    </a>
  );
}

function actionsOf(
  { link, removal }: Pick<LinkState, 'link' | 'removal'>,
  isEditable: boolean,
  show: (dialog?: VNode) => void,
): readonly (MenuItem | false)[] {
  const { disabled, blocked } = link;
  const onClose = (): void => show();
  const isAdmin = session.value.user?.role === 'admin';
  const duplicate: MenuItem | false = canEdit() &&
    !blocked && { label: 'Duplicate', icon: 'duplicate', onSelect: () => duplicateLink(link) };
  const purge: MenuItem | false = isAdmin &&
    removal !== undefined && {
      label: 'Purge',
      icon: 'trash',
      isDangerous: true,
      onSelect: () => show(<PurgeDialog code={link.code} onClose={onClose} />),
    };
  const block: MenuItem | false = isAdmin && {
    label: blocked ? 'Unblock' : 'Block',
    icon: 'lock',
    onSelect: () => show(<BlockDialog link={link} onClose={onClose} />),
  };
  if (!isEditable) return [duplicate, block, purge];
  return [
    { label: 'Transfer', icon: 'team', onSelect: () => show(<TransferDialog links={[link]} onClose={onClose} />) },
    {
      label: disabled ? 'Enable' : 'Disable',
      icon: disabled ? 'check' : 'block',
      onSelect: async () => setDisabled([link], !disabled),
    },
    !isAliasUrl(link.url) && {
      label: 'Add alias',
      icon: 'plus',
      onSelect: () => show(<AliasDialog link={link} onClose={onClose} />),
    },
    duplicate,
    block,
    !isAliasUrl(link.url) && {
      label: 'Reset clicks',
      icon: 'undo',
      isDangerous: true,
      onSelect: () => show(<ResetClicksDialog link={link} onClose={onClose} />),
    },
    { label: 'Delete', icon: 'trash', isDangerous: true, onSelect: async () => deleteLinks([link]) },
    purge,
  ];
}

/** Whether the browser may still have the redirect to the previous destination. Other responses are never cached. */
function mayBeCached({ updatedAt, url, rules, hasPassword, confirmVisit }: Api.Link): boolean {
  const isRecent = Date.now() - Date.parse(updatedAt) < nodeSettings.redirectMaxAgeSeconds * 1000;
  return isRecent && !isAliasUrl(url) && rules === undefined && hasPassword !== true && confirmVisit !== true;
}

/** A preview bypasses the short URL, which would use up a visit or show an error page. */
function OpenButton({ link, isPreview }: { readonly link: Api.Link; readonly isPreview: boolean }): VNode {
  return (
    <a
      class="button"
      href={isPreview || mayBeCached(link) ? link.url : shortUrl(link.code)}
      title={isPreview ? 'Opens the destination without using a visit' : undefined}
      target="_blank"
      rel="noreferrer"
    >
      <Icon name="open" />
      {isPreview ? 'Preview' : 'Open'}
    </a>
  );
}
