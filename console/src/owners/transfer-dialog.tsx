// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { runSteps } from '../jobs/run-steps.ts';
import type { Step } from '../jobs/run-steps.ts';
import { api } from '../state/api.ts';
import { session } from '../state/session.ts';
import { plural } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { Dialog } from '../ui/dialog.tsx';
import { useOwnerNames } from './owner-names.ts';
import { OwnerPicker } from './owner-picker.tsx';
import { useOwners } from './use-owners.ts';

interface TransferDialogProps {
  readonly links: readonly Pick<Api.Link, 'code' | 'creatorId'>[];
  readonly onStart?: () => void;
  readonly onClose: () => void;
}

/** Transfers one link or several. */
export function TransferDialog({ links, onStart, onClose }: TransferDialogProps): VNode {
  const [to, setTo] = useState('');
  const nameOf = useOwnerNames();
  const role = session.value.user?.role;
  const isEditor = role === 'editor' || role === 'admin';
  const owners = useOwners().filter(
    ({ value, isOwn }) => (isEditor || isOwn) && links.some((link) => link.creatorId !== value),
  );
  const subject = links[0] && links.length === 1 ? linkName(links[0].code) : plural(links.length, 'link');
  const run = async (): Promise<void> => {
    const creatorId = to.trim();
    if (creatorId === '') throw new Error('choose the new owner');
    const name = owners.find(({ value }) => value === creatorId)?.text ?? nameOf(creatorId);
    const steps = links.map((link) => transferStep(link.code, link.creatorId, creatorId));
    onStart?.();
    void runSteps('Transferred', steps, { suffix: ` to ${name}`, undoVerb: 'Returned' });
  };
  return (
    <Dialog title={`Transfer ${subject}`} action={{ label: 'Transfer', run }} onClose={onClose}>
      <p class="muted">
        Short URLs and history stay the same. Past clicks move to the new owner’s analytics, and leave the reports that
        the current owner has shared.{!isEditor && ' You can choose yourself or one of your teams.'}
      </p>
      <OwnerPicker label="New owner" owners={owners} allowsOther={isEditor} value={to} onChange={setTo} />
    </Dialog>
  );
}

/** Fails if someone else has transferred the link since it was shown. */
function transferStep(code: string, from: string, to: string): Step {
  const run = async (): Promise<Step | undefined> => {
    await api.transferLink({ body: { code, creatorId: to, ifCreatorId: from } });
    return transferStep(code, to, from);
  };
  return { code, run };
}
