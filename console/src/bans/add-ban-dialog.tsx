// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { BlockAll } from '@shortlink/client/block-links.ts';
import { addBan, banPreviewMs, blockLinks, namesPage } from '@shortlink/client/block-links.ts';
import { findBanScope } from '@shortlink/client/owners.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { LinkExamples, Previewed, usePreview } from '../jobs/preview.tsx';
import { OwnerPicker } from '../owners/owner-picker.tsx';
import { useOwners } from '../owners/use-owners.ts';
import { api } from '../state/api.ts';
import { shortIdOf, useOwnerNames } from '../state/owner-names.ts';
import { plural } from '../text/format.ts';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { Select } from '../ui/select.tsx';
import { Notice } from '../ui/states.tsx';
import { showToast } from '../ui/toasts.ts';

const shownWarningsMax = 5;

const kinds = [
  ['host', 'Destination host'],
  ['owner', 'Owner'],
] as const;
const blockChoices = [
  [true, 'Block them'],
  [false, 'Leave them as they are'],
] as const;

export function AddBanDialog({ onClose }: { readonly onClose: () => void }): VNode {
  const [ban, setBan] = useState<Api.Ban>({ kind: 'host', value: '' });
  const [blocks, setBlocks] = useState(true);
  const [reviewed, setReviewed] = useState<Pick<ReviewProps, 'ban' | 'firstPage' | 'related'>>();
  const owners = useOwners();
  const setValue = (value: string): void => setBan({ ...ban, value });
  const run = async (): Promise<void> => {
    const text = ban.value.trim();
    if (text === '') throw new Error(ban.kind === 'host' ? 'enter a host' : 'choose an owner');
    // The first page of a dry run validates the host, and returns its canonical form.
    const firstPage =
      ban.kind === 'host' ? await api.blockMatchingLinks({ body: { ...ban, dryRun: true } }) : undefined;
    const related = ban.kind === 'owner' ? await findBanScope(api, text) : undefined;
    setReviewed({ ban: { ...ban, value: firstPage?.value ?? text }, firstPage, related });
  };
  if (reviewed !== undefined)
    return <ReviewDialog {...reviewed} blocks={blocks} isFromPage={namesPage(ban)} onClose={onClose} />;
  return (
    <Dialog title="New ban" action={{ label: 'Review', hasNextStep: true, run }} onClose={onClose}>
      <Select label="Kind" options={kinds} value={ban.kind} onChange={(kind) => setBan({ kind, value: '' })} />
      {ban.kind === 'host' ? (
        <Field
          label="Host"
          placeholder="phishing.example"
          hint="A host does not cover its subdomains. For those, also ban *.phishing.example."
          value={ban.value}
          onChange={setValue}
        />
      ) : (
        <OwnerPicker label="Owner" owners={owners} allowsOther value={ban.value} onChange={setValue} />
      )}
      <Select label="Existing links" options={blockChoices} value={blocks} onChange={setBlocks} />
    </Dialog>
  );
}

interface ReviewProps {
  readonly ban: Api.Ban;
  readonly firstPage: BlockAll['firstPage'];
  readonly related: Api.BanScope | undefined;
  readonly blocks: boolean;
  /** Whether the user entered the URL of one page. */
  readonly isFromPage: boolean;
  readonly onClose: () => void;
}

function ReviewDialog({ ban, firstPage, related, blocks, isFromPage, onClose }: ReviewProps): VNode {
  const [done, setDone] = useState('');
  const onProgress = (found: number, extent: string): void => setDone(`${plural(found, 'link')}${extent}`);
  const nameOf = useOwnerNames();
  const name = ban.kind === 'host' ? ban.value : nameOf(related?.value ?? ban.value);
  const { spellings = [], uncovered = [] } = related ?? {};
  const scope = `${ban.kind === 'host' ? 'to' : 'of'} ${[...new Set([name, ...spellings.map(nameOf)])].join(' and ')}`;
  const preview = usePreview(async (signal) =>
    blockLinks(api, { ...ban, dryRun: true, firstPage, stopAfterMs: banPreviewMs, signal }),
  );
  const count = preview.data?.codes.length ?? 0;
  const links = `${preview.data?.isComplete === false ? 'at least ' : ''}${plural(count, 'link')}`;
  const run = async (): Promise<void> => {
    const remaining = ((await addBan(api, ban, !blocks)).remainingAccess ?? []).map(({ message }) => message);
    const { codes = [], warnings = [] } = blocks ? await blockLinks(api, { ...ban, onProgress }) : {};
    const added = `Added the ban${codes.length > 0 ? `, and blocked ${plural(codes.length, 'link')}` : ''}`;
    const text =
      [added, ...warnings.slice(0, shownWarningsMax)].join('; ') +
      (warnings.length > shownWarningsMax ? '; and more' : '');
    showToast(remaining.length === 0 ? { text } : { text: `${text}, but ${remaining.join('; ')}`, isError: true });
  };
  const label = blocks && count > 0 ? `Ban and block ${links}` : 'Ban';
  const action = { label, isDangerous: true, isDisabled: blocks && preview.data === undefined, run };
  return (
    <Dialog title={`Ban ${name}?`} action={action} onClose={onClose}>
      {isFromPage && (
        <Notice tone="warn">
          A ban covers the whole host, not only the URL that you entered. To take down one link, use Block on its page.
        </Notice>
      )}
      {uncovered.map((id) => (
        <Notice key={id} tone="warn">
          This ban does not cover {nameOf(id) === id ? id : `${nameOf(id)} (${shortIdOf(id)})`}, which has the same
          email address. If that is the same person, ban it too.
        </Notice>
      ))}
      <Previewed preview={preview}>
        {({ examples, domains, isComplete }) => (
          <>
            <p>
              {count === 0 && isComplete
                ? `Rejects new links ${scope}. No existing link is affected.`
                : `${blocks ? 'Blocks' : 'Keeps'} ${count === 0 ? 'all links' : links} ${scope}, and rejects new ones.`}
            </p>
            <LinkExamples links={examples} count={count} />
            {domains.length > 0 && (
              <p>These domains stop sending their home page or unknown codes there: {domains.join(', ')}.</p>
            )}
          </>
        )}
      </Previewed>
      {done !== '' && (
        <small role="status">Blocked {done} so far. If this is interrupted, add the same ban again.</small>
      )}
    </Dialog>
  );
}
