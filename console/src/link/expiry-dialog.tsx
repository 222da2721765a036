// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import { fromLocalInput, plural, toLocalInput } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { Dialog } from '../ui/dialog.tsx';
import { LinkExpiryField, suggestedExpiry } from './expiry-field.tsx';
import { hasExpired, setExpiry } from './link-actions.ts';

interface ExpiryProps {
  readonly links: readonly Api.Link[];
  readonly onClose: () => void;
  readonly children?: ComponentChildren;
}

/** Sets or removes the expiry of one link or several, which revives those that have expired. */
export function ExpiryDialog({ links, onClose, children }: ExpiryProps): VNode {
  const only = links.length === 1 ? links[0] : undefined;
  const expired = links.filter(hasExpired).length;
  const [expiry, setText] = useState(() => (expired === 0 && toLocalInput(only?.expiresAt)) || suggestedExpiry());
  const run = async (): Promise<void> => {
    const expiresAt = fromLocalInput(expiry);
    if (hasExpired({ expiresAt })) throw new Error('the new expiry must be in the future');
    void setExpiry(links, expiresAt);
  };
  return (
    <Dialog
      title={`Change the expiry of ${only ? linkName(only.code) : plural(links.length, 'link')}`}
      action={{ label: expiry === '' ? 'Remove expiry' : 'Save expiry', run }}
      onClose={onClose}
    >
      <LinkExpiryField label="New expiry" value={expiry} onChange={setText} />
      {expired > 0 && <p class="muted">{only ? 'The link' : plural(expired, 'expired link')} will redirect again.</p>}
      {children}
    </Dialog>
  );
}
