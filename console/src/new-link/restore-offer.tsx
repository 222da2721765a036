// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { destinationsOf, withTypedCampaign, withUtmValues } from '../link/campaign.ts';
import { draftOf, editableDraft, newLinkOf, removedProtections } from '../link/draft.ts';
import { isEditable } from '../link/editable.ts';
import { LinkExpiryField } from '../link/expiry-field.tsx';
import { hasExpired } from '../link/link-actions.ts';
import { lastRemoval } from '../link/link-state.ts';
import { utmValuesOf } from '../link/utm.ts';
import { api, hasStatus } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { errorText } from '../text/error-text.ts';
import { fromLocalInput } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { readableUrl } from '../text/readable-url.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { FieldNote } from '../ui/field.tsx';
import { Notice } from '../ui/states.tsx';
import { Time } from '../ui/time.tsx';
import type { Values } from './create-links.ts';

interface OfferProps {
  readonly code: string;
  readonly values: Values;
  /** Shown unless the code belongs to a link that can be restored. */
  readonly error: string;
  readonly onRestored: (link: Api.Link) => Promise<void>;
}

/** Explains why a code is taken. If its link is deleted or expired, offers to restore it with the values of the form. */
export function RestoreOffer({ code, values, error, onRestored }: OfferProps): VNode | null {
  const { data: removal, isLoading } = useQuery(code, async (options) => lastRemoval(code, options));
  // Undefined while the dialog is closed.
  const [expiry, setExpiry] = useState<string>();
  if (isLoading) return null;
  if (removal === undefined || !isEditable(removal.link)) return <FieldNote error={error} />;
  const { link, action, at } = removal;
  const kept = removedProtections(draftOf(hasExpired(link) ? { ...link, expiresAt: null } : link), values);
  const restore = async (): Promise<void> => {
    const expiresAt = fromLocalInput(expiry ?? values.expiresAt);
    if (hasExpired({ expiresAt })) throw new Error('the new expiry must be in the future');
    const body = { ...newLinkOf(values), ...mergedDestinations(link, values), disabled: false };
    const changes = { ...body, ...((expiresAt !== null || hasExpired(link)) && { expiresAt }) };
    const updated = action === 'expired' ? await updateExpired(link, changes) : undefined;
    await onRestored(updated ?? (await restoreWith(code, changes)));
  };
  const needsExpiry = hasExpired(link) && values.expiresAt === '';
  const button = (
    <Button icon="undo" usesFields onClick={needsExpiry ? () => setExpiry('') : restore}>
      Restore with this destination
    </Button>
  );
  return (
    <>
      <Notice tone="warn" action={button}>
        This code belongs to a link to <span class="breakable">{readableUrl(link.url)}</span> that{' '}
        {action === 'expired' ? 'expired' : 'was deleted'} <Time value={at} />. Restoring keeps its clicks and other
        settings{kept && `, including ${kept}`}.
      </Notice>
      {expiry !== undefined && (
        <Dialog
          title={`Restore ${linkName(code)}?`}
          action={{ label: expiry === '' ? 'Restore without expiry' : 'Restore with this expiry', run: restore }}
          onClose={() => setExpiry(undefined)}
        >
          <p class="muted">The previous expiry of this link has passed.</p>
          <LinkExpiryField label="New expiry" value={expiry} onChange={setExpiry} />
        </Dialog>
      )}
    </>
  );
}

/** The link keeps the destinations and UTM values that the form leaves empty. */
function mergedDestinations(link: Api.Link, values: Values): Api.LinkChanges {
  const { url, utm, ...typed } = withTypedCampaign(values);
  const kept = withUtmValues(editableDraft(link), utmValuesOf(utm));
  return destinationsOf({
    url,
    utm: kept.utm,
    expiredUrl: typed.expiredUrl || kept.expiredUrl,
    urlTemplate: typed.urlTemplate || kept.urlTemplate,
    rules: typed.rules || kept.rules,
  });
}

/** Returns undefined if the link remains only in its history, and must be restored first. */
async function updateExpired({ code, revision }: Api.Link, body: Api.LinkChanges): Promise<Api.Link | undefined> {
  return api.updateLink({ code, ifRevision: revision, body }).catch((error: unknown) => {
    if (hasStatus(error, 410)) return undefined;
    throw error;
  });
}

async function restoreWith(code: string, body: Api.LinkChanges): Promise<Api.Link> {
  const { revision } = await api.restoreLink({ body: { code, ifRevision: 0 } });
  return api.updateLink({ code, ifRevision: revision, body }).catch(async (cause: unknown) => {
    // The previous destination must not stay public.
    await api.deleteLink({ code, ifRevision: revision });
    throw new Error(`the link stays in the trash. ${errorText(cause)}`);
  });
}
