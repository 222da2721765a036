// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { formatTime, fromLocalInput, toLocalInput } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Notice } from '../ui/states.tsx';
import { changedValues, Difference } from './difference.tsx';
import { draftOf, removedProtections } from './draft.ts';
import { LinkExpiryField } from './expiry-field.tsx';
import { hasExpired, restoreVersion } from './link-actions.ts';

interface RestoreProps {
  readonly link: Api.Link;
  readonly version: Api.Link;
  readonly revision: number;
  /** Whether the password has changed since that version. */
  readonly hasOtherPassword: boolean;
}

/** Restores an earlier version. It first asks if that would change several fields or weaken a restriction, or if the version has expired. */
export function RestoreVersion({ link, version, revision, hasOtherPassword }: RestoreProps): VNode {
  // Undefined while the dialog is closed.
  const [expiry, setExpiry] = useState<string>();
  const lapsed = hasExpired(version) ? version.expiresAt : null;
  // A restore keeps the owner.
  const restored = {
    ...version,
    creatorId: link.creatorId,
    ...(lapsed && { expiresAt: fromLocalInput(expiry ?? '') }),
  };
  const removed = removedProtections(draftOf(link), draftOf(restored));
  const warnings = [
    removed !== '' && `Restoring removes ${removed}.`,
    link.disabled && !version.disabled && 'Restoring enables the link.',
    hasOtherPassword && link.hasPassword && version.hasPassword && 'Restoring brings back the earlier password.',
    (version.maxVisits ?? 0) > (link.maxVisits ?? Infinity) && 'Restoring raises the visit limit.',
  ].filter((text) => typeof text === 'string');
  const restore = async (): Promise<void> => {
    const expiresAt = lapsed && fromLocalInput(expiry ?? '');
    if (hasExpired({ expiresAt })) throw new Error('the new expiry must be in the future');
    await restoreVersion(link, revision, lapsed === null ? undefined : expiresAt);
  };
  const ask = (): void => setExpiry(toLocalInput(link.expiresAt));
  return (
    <>
      <Button
        icon="undo"
        label={`Restore revision ${revision}`}
        onClick={lapsed || warnings.length > 0 || changedValues(link, restored).length > 1 ? ask : restore}
      >
        Restore
      </Button>
      {expiry !== undefined && (
        <Dialog
          title="Restore this version?"
          action={{ label: 'Restore version', run: restore }}
          onClose={() => setExpiry(undefined)}
        >
          <Difference before={link} after={restored} />
          {lapsed && (
            <>
              <p class="muted">Its expiry, {formatTime(lapsed)}, has passed.</p>
              <LinkExpiryField label="New expiry" value={expiry} onChange={setExpiry} />
            </>
          )}
          {warnings.length > 0 && <Notice tone="warn">{warnings.join(' ')}</Notice>}
        </Dialog>
      )}
    </>
  );
}
