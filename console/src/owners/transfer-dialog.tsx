// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { listAliases, transferWithUndo } from '@shortlink/client/link-aliases.ts';
import { creatorIdsOf, recipientName } from '@shortlink/client/owners.ts';
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import { LinkExamples } from '../jobs/preview.tsx';
import { runSteps } from '../jobs/run-steps.ts';
import type { Step } from '../jobs/run-steps.ts';
import { api } from '../state/api.ts';
import { departedLink } from '../state/departed-link.ts';
import { useOwnerNames } from '../state/owner-names.ts';
import { session } from '../state/session.ts';
import { plural } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { Dialog } from '../ui/dialog.tsx';
import { OwnerPicker } from './owner-picker.tsx';
import { useOwners } from './use-owners.ts';

interface TransferDialogProps {
  readonly links: readonly Pick<Api.Link, 'code' | 'url' | 'creatorId'>[];
  readonly onStart?: () => void;
  readonly onClose: () => void;
  readonly children?: ComponentChildren;
}

/** Aliases move after their target, but their shards have other clocks. */
const clockSkewMs = 1000;

/** Transfers one link or several. */
export function TransferDialog({ links, onStart, onClose, children }: TransferDialogProps): VNode {
  const [to, setTo] = useState('');
  const nameOf = useOwnerNames();
  const role = session.value.user?.role;
  const isEditor = role === 'editor' || role === 'admin';
  const owners = useOwners().filter(
    ({ value, isOwn }) => (isEditor || isOwn) && links.some((link) => link.creatorId !== value),
  );
  const only = links.length === 1 ? links[0] : undefined;
  const subject = only ? linkName(only.code) : plural(links.length, 'link');
  const run = async (): Promise<void> => {
    const typed = to.trim();
    const [creatorId] = typed === '' ? [] : await creatorIdsOf(api, typed);
    if (creatorId === undefined) throw new Error('choose the new owner');
    const name = owners.find(({ value }) => value === creatorId)?.text ?? nameOf(creatorId);
    const steps = links.map((link) => transferStep(link.code, link.creatorId, creatorId, typed));
    onStart?.();
    void runSteps('Transferred', steps, { suffix: ` to ${name}`, undoVerb: 'Returned' });
  };
  return (
    <Dialog title={`Transfer ${subject}`} action={{ label: 'Transfer', run }} onClose={onClose}>
      {!only && <LinkExamples links={links} />}
      {children}
      <p class="muted">
        Short URLs and history stay the same, and aliases with the same owner move too. Past clicks move to the new
        owner’s analytics, and leave the reports that the current owner has shared.
        {!isEditor && ' You can choose yourself or one of your teams.'}
      </p>
      <OwnerPicker label="New owner" owners={owners} allowsOther={isEditor} value={to} onChange={setTo} />
    </Dialog>
  );
}

/** Fails if someone else has transferred the link since it was shown. */
function transferStep(code: string, from: string, to: string, typed: string): Step {
  const run: Step['run'] = async (warn) => {
    const { warnings, undo } = await transferWithUndo(api, code, from, recipientName(typed, to));
    departedLink.set(code);
    for (const warning of warnings) warn?.(warning);
    return { code, run: undo };
  };
  const findRevert = async (): Promise<Step | undefined> => {
    const movedMs = await lastTransferMs(code, from, to);
    if (movedMs === undefined) return undefined;
    const back = { creatorId: from, ifCreatorId: to };
    const undo = async (): Promise<undefined> => {
      await api.transferLink({ body: { ...back, code, withAliases: false } });
      for (const alias of (await listAliases(api, code)).links) {
        const aliasMs = alias.creatorId === to ? await lastTransferMs(alias.code, from, to) : undefined;
        if (aliasMs !== undefined && aliasMs >= movedMs - clockSkewMs)
          await api.transferLink({ body: { ...back, code: alias.code } });
      }
    };
    return { code, run: undo };
  };
  return { code, run, findRevert };
}

/** Returns when the link got its current owner, if it moved between these two. */
async function lastTransferMs(code: string, from: string, to: string): Promise<number | undefined> {
  const { versions } = await api.linkHistory({ code });
  const earlier = versions.findIndex(({ link }) => link.creatorId !== to);
  const transfer = versions[earlier - 1];
  return transfer !== undefined && versions[earlier]?.link.creatorId === from ? Date.parse(transfer.at) : undefined;
}
