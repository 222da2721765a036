// SPDX-License-Identifier: Apache-2.0
// The actions on the selected links. Each applies to those that it can change, and its dialog says how many that is.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { comparedMax } from '../clicks/compared.ts';
import { jobs } from '../jobs/jobs.ts';
import { LinkExamples } from '../jobs/preview.tsx';
import { parseTags } from '../link/draft.ts';
import { isEditable } from '../link/editable.ts';
import { ExpiryDialog } from '../link/expiry-dialog.tsx';
import { deleteLinks, setDisabled, unblockLinks, updateLinks } from '../link/link-actions.ts';
import { TagsField } from '../link/tags-field.tsx';
import { TransferDialog } from '../owners/transfer-dialog.tsx';
import { QrSelectionDialog } from '../qr/qr-dialog.tsx';
import { canAdminister } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Icon } from '../ui/icon.tsx';
import { CampaignDialog } from './campaign-dialog.tsx';
import { ReplaceDialog } from './replace-dialog.tsx';
import type { Selection } from './selection.tsx';

type Links = readonly Api.FoundLink[];

const icons = { Disable: 'block', Enable: 'check', Unblock: 'check', Delete: 'trash' } as const;
const effects = {
  Disable: 'They will stop redirecting.',
  Enable: 'They will redirect again, unless they have expired.',
  Unblock: 'They return to their previous state, and their owners can change them again.',
  Delete:
    'They will stop redirecting. Their codes stay reserved, and the links can return only while they are in the trash. To correct an import, repeat it and update the links instead.',
};

export function BulkActions({ selection }: { readonly selection: Selection }): VNode {
  const { links, isOnPage, clear } = selection;
  const [dialog, setDialog] = useState<VNode>();
  const close = (): void => setDialog(undefined);
  const editable = links.filter(isEditable);
  /** Asks first before unblocking, deleting several links, or acting on hidden or only some rows. */
  const button = (verb: keyof typeof icons, some: Links, act: (links: Links) => Promise<void>): VNode | false => {
    const run = async (): Promise<void> => {
      // A deleted link leaves the list, and the response to Unblock lacks the new version.
      if (verb === 'Delete' || verb === 'Unblock') clear();
      await act(some);
    };
    const isObvious =
      (verb !== 'Delete' || some.length === 1) && editable.length === links.length && some.every(isOnPage);
    const action = {
      label: `${verb} ${plural(some.length, 'link')}`,
      isDangerous: verb === 'Delete',
      run: async () => void run(),
    };
    const confirmation = (
      <Dialog title={`${action.label}?`} action={action} onClose={close}>
        <p class="muted">{effects[verb]}</p>
        <LinkExamples links={some} />
        {verb !== 'Unblock' && <Omitted all={links} editable={editable} />}
      </Dialog>
    );
    return (
      some.length > 0 && (
        <Button
          icon={icons[verb]}
          variant={action.isDangerous ? 'danger' : undefined}
          onClick={isObvious ? run : () => setDialog(confirmation)}
        >
          {verb}
        </Button>
      )
    );
  };
  const isChanging = [...useStore(jobs).values()].some(({ changesLinks }) => changesLinks);
  // Another change would act on the versions that the running one is about to replace.
  if (isChanging && dialog === undefined) return <small>The actions return when the running task has ended.</small>;
  return (
    <>
      <CompareButton links={links} />
      <Button
        icon="qr"
        label="Download QR codes"
        onClick={() => setDialog(<QrSelectionDialog links={links} onClose={close} />)}
      >
        QR codes
      </Button>
      {editable.length > 0 && <EditButtons all={links} editable={editable} onTransfer={clear} show={setDialog} />}
      {button(
        'Disable',
        editable.filter((link) => !link.disabled),
        async (some) => setDisabled(some, true),
      )}
      {button(
        'Enable',
        editable.filter((link) => link.disabled),
        async (some) => setDisabled(some, false),
      )}
      {button('Unblock', canAdminister() ? links.filter(({ blocked }) => blocked) : [], unblockLinks)}
      {button('Delete', editable, deleteLinks)}
      {dialog}
    </>
  );
}

function CompareButton({ links }: { readonly links: Links }): VNode | null {
  if (links.length < 2 || links.length > comparedMax) return null;
  return (
    <a class="button" href={`#/overview?${new URLSearchParams(links.map(({ code }) => ['compare', code]))}`}>
      <Icon name="chart" />
      Compare
    </a>
  );
}

interface Scope {
  readonly all: Links;
  readonly editable: Links;
}

function EditButtons({
  show,
  onTransfer,
  ...scope
}: Scope & { onTransfer: () => void; show: (dialog?: VNode) => void }): VNode {
  const onClose = (): void => show();
  const transfer = (
    <TransferDialog links={scope.editable} onStart={onTransfer} onClose={onClose}>
      <Omitted {...scope} />
    </TransferDialog>
  );
  const expiry = (
    <ExpiryDialog links={scope.editable} onClose={onClose}>
      {scope.editable.length > 1 && <LinkExamples links={scope.editable} />}
      <Omitted {...scope} />
    </ExpiryDialog>
  );
  const campaign = (
    <CampaignDialog links={scope.editable} onClose={onClose}>
      <Omitted {...scope} />
    </CampaignDialog>
  );
  const replace = (
    <ReplaceDialog links={scope.editable} onClose={onClose}>
      <Omitted {...scope} />
    </ReplaceDialog>
  );
  return (
    <>
      <Button icon="tag" onClick={() => show(<TagDialog {...scope} onClose={onClose} />)}>
        Edit tags
      </Button>
      <Button icon="campaign" onClick={() => show(campaign)}>
        Campaign
      </Button>
      <Button icon="clock" onClick={() => show(expiry)}>
        Expiry
      </Button>
      <Button icon="redirect" onClick={() => show(replace)}>
        Replace
      </Button>
      <Button icon="team" onClick={() => show(transfer)}>
        Transfer
      </Button>
    </>
  );
}

function Omitted({ all, editable }: Scope): VNode | null {
  const count = all.length - editable.length;
  return count === 0 ? null : <p class="muted">This skips {plural(count, 'selected link')} that you cannot change.</p>;
}

function TagDialog({ all, editable, onClose }: Scope & { readonly onClose: () => void }): VNode {
  const [added, setAdded] = useState('');
  const [removed, setRemoved] = useState<readonly string[]>([]);
  const present = [...new Set(editable.flatMap(({ tags = [] }) => tags))].toSorted();
  const more = parseTags(added.toLowerCase());
  const tagsOf = ({ tags = [] }: Api.Link): string[] => [
    ...new Set([...tags.filter((tag) => !removed.includes(tag)), ...more]),
  ];
  const changed = editable.filter((link) => tagsOf(link).join() !== (link.tags ?? []).join());
  const run = async (): Promise<void> => {
    if (changed.length === 0) throw new Error('this changes no link; enter a new tag, or choose one to remove');
    void updateLinks('Changed the tags of', changed, (link) => ({ tags: tagsOf(link) }));
  };
  const toggle = (tag: string): void =>
    setRemoved(removed.includes(tag) ? removed.filter((other) => other !== tag) : [...removed, tag]);
  return (
    <Dialog
      title={`Edit the tags of ${plural(changed.length || editable.length, 'link')}`}
      action={{ label: 'Save tags', run }}
      onClose={onClose}
    >
      <TagsField label="Tags to add" value={added} onChange={setAdded} />
      {present.length > 0 && (
        <div class="field" role="group" aria-label="Tags to remove">
          <strong>Tags to remove</strong>
          <div class="chips tags-to-remove">
            {present.map((tag) => (
              <button
                key={tag}
                type="button"
                class="chip"
                aria-pressed={removed.includes(tag)}
                onClick={() => toggle(tag)}
              >
                <bdi class="truncate">{tag}</bdi>
                <Icon name="close" />
              </button>
            ))}
          </div>
        </div>
      )}
      <LinkExamples links={changed.length > 0 ? changed : editable} />
      <Omitted all={all} editable={editable} />
    </Dialog>
  );
}
