// SPDX-License-Identifier: Apache-2.0
// Restores deleted links. A restore drops an expiry that has passed, so it first asks for a new one.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { fromLocalInput, plural } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { LinkExpiryField, suggestedExpiry } from './expiry-field.tsx';
import { hasExpired, undeleteLinks } from './link-actions.ts';

interface RestoreProps {
  readonly links: readonly Api.Link[];
  /** The accessible name, if "Restore" is ambiguous. */
  readonly label?: string;
  readonly onStart?: () => void;
}

export function RestoreButton({ links, label = 'Restore', onStart }: RestoreProps): VNode {
  // Undefined while the dialog is closed.
  const [expiry, setExpiry] = useState<string>();
  const expired = links.filter(hasExpired).length;
  const restore = async (expiresAt: string | null): Promise<void> => {
    onStart?.();
    await undeleteLinks(links, expiresAt);
  };
  const run = async (): Promise<void> => {
    const expiresAt = fromLocalInput(expiry ?? '');
    if (hasExpired({ expiresAt })) throw new Error('the new expiry must be in the future');
    void restore(expiresAt);
  };
  const suggest = (): void => setExpiry(suggestedExpiry());
  const [first] = links;
  return (
    <>
      <Button icon="undo" label={label} onClick={expired > 0 ? suggest : async () => restore(null)}>
        <span>Restore</span>
      </Button>
      {expiry !== undefined && (
        <Dialog
          title={`Restore ${first && links.length === 1 ? linkName(first.code) : plural(links.length, 'link')}?`}
          action={{ label: expiry === '' ? 'Restore without expiry' : 'Restore with this expiry', run }}
          onClose={() => setExpiry(undefined)}
        >
          <p class="muted">
            {links.length === 1
              ? 'This link has expired'
              : `The new expiry applies to ${plural(expired, 'expired link')}`}
            . A restored link redirects again, and keeps its clicks.
          </p>
          <LinkExpiryField label="New expiry" value={expiry} onChange={setExpiry} />
        </Dialog>
      )}
    </>
  );
}
