// SPDX-License-Identifier: Apache-2.0
import { creatorIdsOf, OwnerResolver, recipientName } from '@shortlink/client/owners.ts';
import { reportSubject } from '@shortlink/client/shared-reports.ts';
import type { TransferProgress } from '@shortlink/client/transfer-links.ts';
import { previewOwners, transferOwners } from '@shortlink/client/transfer-owners.ts';
import type { OwnersPreview } from '@shortlink/client/transfer-owners.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { setJob } from '../jobs/jobs.ts';
import { LinkExamples, Previewed, usePreview } from '../jobs/preview.tsx';
import { apiFor, hasStatus } from '../state/api.ts';
import { useOwnerNames } from '../state/owner-names.ts';
import { plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Checkbox } from '../ui/checkbox.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Notice } from '../ui/states.tsx';
import { showToast } from '../ui/toasts.ts';
import { OwnerPicker } from './owner-picker.tsx';
import { OwnerWebhooks } from './owner-webhooks.tsx';
import { useOwners } from './use-owners.ts';

/** The selected team would hide the shared reports and aliases of other owners. */
const api = apiFor(undefined);

/** Transfers all links of a person or team. */
export function TransferAllDialog({ from, onClose }: { readonly from: string; readonly onClose: () => void }): VNode {
  const [to, setTo] = useState('');
  const [done, setDone] = useState(0);
  const owners = useOwners().filter(({ value }) => value !== from);
  const [movesReports, setMovesReports] = useState(false);
  const preview = usePreview(async (signal) => previewOf(from, signal));
  const run = async (): Promise<void> => {
    const name = to.trim();
    const [id] = name === '' ? [] : await creatorIdsOf(api, name);
    if (id === undefined || id === from) throw new Error('choose the new owner');
    const sources = (await storedIdsOf(from)).filter((one) => one !== id);
    const result = await transferOwners(api, sources, {
      movesReports,
      to: recipientName(name, id),
      toId: id,
      isGone: (error) => hasStatus(error, 404) || hasStatus(error, 410),
      onProgress: setDone,
      onAliases: (warnings) => {
        if (warnings.length > 0) setJob(Symbol('aliases'), { text: `Warning: ${warnings.join('; ')}`, actions: [] });
      },
    });
    showToast({ text: `Transferred ${summaryOf(result, 'skipped')}` });
    const problems = [
      ...result.failures.map(({ code, problem }) => `${code} was not transferred: ${problem}`),
      ...result.problems,
    ];
    if (problems.length > 0) throw new Error(problems.join('; '));
  };
  return (
    <Dialog
      title={`Transfer all links of ${useOwnerNames()(from)}`}
      action={{ label: 'Transfer', isDisabled: preview.data === undefined, run }}
      onClose={onClose}
    >
      <Previewed preview={preview}>
        {(found) => (
          <>
            <p>Transfers {summaryOf(found, 'skips')}.</p>
            <LinkExamples links={found.examples} count={found.transferred} />
            <OwnerWebhooks creatorIds={found.creatorIds} />
          </>
        )}
      </Previewed>
      <p class="muted">Short URLs, clicks and history stay the same. If the transfer is interrupted, repeat it.</p>
      <OwnerPicker label="New owner" owners={owners} allowsOther value={to} onChange={setTo} />
      {preview.data?.reports && (
        <>
          <Notice tone="warn">
            These shared reports lose their links unless they move too:{' '}
            {preview.data.reports.map(reportSubject).join(', ')}.
          </Notice>
          <Checkbox
            label={`Move ${plural(preview.data.reports.length, 'shared report')} to the new owner`}
            hint="Their readers then see all matching links of the new owner, and you become their sender."
            checked={movesReports}
            onChange={setMovesReports}
          />
        </>
      )}
      <small role="status">{done > 0 && `Transferred ${plural(done, 'link')}`}</small>
    </Dialog>
  );
}

/** Names the links and webhooks that an owner who is about to be deleted still has. */
export function TransferOffer({ from, onAccept }: { readonly from: string; readonly onAccept: () => void }): VNode {
  const preview = usePreview(async (signal) => previewOf(from, signal));
  return (
    <Previewed preview={preview}>
      {(found) => (
        <>
          {found.transferred > 0 && (
            <Notice tone="warn" action={<Button onClick={onAccept}>Transfer links</Button>}>
              Give {plural(found.transferred, 'link')} to another owner first.
            </Notice>
          )}
          {skippedOf(found) !== '' && (
            <Notice tone="warn">
              A transfer skips {skippedOf(found)}, which would keep the deleted owner. To move such a link, first
              unblock or restore it.
            </Notice>
          )}
          <OwnerWebhooks creatorIds={found.creatorIds} />
        </>
      )}
    </Previewed>
  );
}

async function previewOf(
  owner: string,
  signal: AbortSignal,
): Promise<OwnersPreview & { creatorIds: readonly string[] }> {
  const creatorIds = await storedIdsOf(owner);
  return { ...(await previewOwners(api, creatorIds, { signal })), creatorIds };
}

/** A person can have further creator IDs besides their owner ID. */
async function storedIdsOf(owner: string): Promise<readonly string[]> {
  const [match] = await new OwnerResolver(api).resolve([owner], 'none');
  return match?.candidates.find(({ creatorId }) => creatorId === owner)?.creatorIds ?? [owner];
}

function summaryOf(progress: TransferProgress, skips: string): string {
  const skipped = skippedOf(progress);
  return `${plural(progress.transferred, 'link')}${skipped && `, and ${skips} ${skipped}`}`;
}

function skippedOf({ blocked, removed }: TransferProgress): string {
  return [
    ...(blocked.length === 0 ? [] : [plural(blocked.length, 'blocked link')]),
    ...(removed.length === 0 ? [] : [`${plural(removed.length, 'link')} in the trash`]),
  ].join(' and ');
}
