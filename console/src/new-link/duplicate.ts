// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { defaultDomain } from '@shortlink/client/codes.ts';
import { editableDraft } from '../link/draft.ts';
import { hasExpired } from '../link/link-actions.ts';
import { route } from '../state/route.ts';
import { Store } from '../state/store.ts';
import { linkName } from '../text/link-name.ts';
import { showToast } from '../ui/toasts.ts';
import { blank, newLinkDraft } from './create-links.ts';

/** Asks the form for new links to show its options and take the focus. */
export const isFormRequested = new Store(false);

/** Fills the form for new links with the settings of a link. The API never returns a password, so it is not copied. */
export function duplicateLink(link: Api.Link): void {
  const draft = editableDraft(hasExpired(link) ? { ...link, expiresAt: null } : link);
  const before = newLinkDraft.value;
  newLinkDraft.set({ ...blank, ...draft, password: '', externalId: '', domain: link.domain ?? defaultDomain });
  isFormRequested.set(true);
  if (route.value.path !== '/') location.assign('#/');
  const fields = [link.hasPassword && 'password', hasExpired(link) && 'expiry', link.externalId && 'external ID'];
  const omitted = new Intl.ListFormat('en').format(fields.flatMap((field) => field || []));
  showToast({
    text: `Copied the settings of ${linkName(link.code)} into the form${omitted && `, except its ${omitted}`}`,
    isError: link.hasPassword === true,
    undo: async () => newLinkDraft.set(before),
  });
}
