// SPDX-License-Identifier: Apache-2.0
// The draft of the form for new links, and the requests that it leads to.
import type { Api } from '@shortlink/client';
import { draftOf, newLinkOf } from '../link/draft.ts';
import type { Draft } from '../link/draft.ts';
import { api } from '../state/api.ts';
import { Store } from '../state/store.ts';
import { errorText, InputError, invalidField } from '../text/error-text.ts';
import { linkName } from '../text/link-name.ts';
import { splitUrls } from '../text/typed-urls.ts';
import { forChannel } from './channels.ts';
import type { Channel } from './channels.ts';

export type Values = Draft & { readonly code: string; readonly channels: readonly Channel[] };

/** Until the user sets or clears them, `confirmVisit` follows the visit limit, and `title` the destination. */
export type Typed = Omit<Values, 'confirmVisit' | 'title'> & {
  readonly confirmVisit?: string | undefined;
  readonly title?: string | undefined;
  /** Replaces the domain that the user chose last. */
  readonly domain?: string;
};

export const blank: Typed = { ...draftOf({}), code: '', channels: [], confirmVisit: undefined, title: undefined };

/** Survives navigation within the console. */
export const newLinkDraft = new Store(blank);

const linksMax = 100;

export function valuesOf(typed: Typed, fetchedTitle = ''): Values {
  const { confirmVisit = typed.maxVisits && 'Yes', title = fetchedTitle } = typed;
  return { ...typed, confirmVisit, title };
}

export function codeOf({ code }: Pick<Values, 'code'>): string {
  return code.trim().replace(/^\//, '');
}

/** One link of a submission. Its `channels` are its own channel, if it has one. */
export type Planned = Values & { readonly typedUrl: string };

/** Returns a link for each URL, or for each channel of the one URL. */
export function plannedLinks(values: Values): readonly Planned[] {
  const urls = splitUrls(values.url);
  const code = codeOf(values);
  return (urls.length === 0 ? [''] : urls).flatMap((url) => {
    const link = { ...values, url, typedUrl: url, code };
    return values.channels.length === 0
      ? link
      : values.channels.map((one) => ({ ...forChannel(link, one), channels: [one] }));
  });
}

interface Outcome {
  readonly links: readonly Api.Link[];
  /** The links that were not created, because of `error`. */
  readonly remaining: readonly Planned[];
  readonly error: Error | undefined;
}

/** Creates the links in order. A rejected URL or a taken code is skipped; any other failure stops the rest. */
export async function createLinks(values: Values, domain: string): Promise<Outcome> {
  const { length } = splitUrls(values.url);
  if (length === 0) throw new InputError('url', 'enter a URL');
  if (length > linksMax)
    throw new InputError('url', `paste at most ${linksMax} URLs at once, or import the ${length} as a file`);
  if (length > 1 && values.channels.length > 1)
    throw new InputError('url', `enter one URL for several channels, not ${length}`);
  if (length > 1 && codeOf(values) !== '')
    throw new InputError('code', `a custom code belongs to one URL, not ${length}; remove the code or the other URLs`);
  const planned = plannedLinks(values);
  if (planned.length > 1 && values.externalId.trim() !== '')
    throw new InputError('externalId', `an external ID belongs to one link, not ${planned.length}`);
  const links: Api.Link[] = [];
  const remaining: Planned[] = [];
  let error: Error | undefined;
  for (const [i, link] of planned.entries()) {
    try {
      const created = await api.createLink({
        body: { ...newLinkOf(link), domain, ...(link.code && { code: link.code }) },
      });
      if (created.reused) throw new InputError('externalId', `${linkName(created.code)} already has this external ID`);
      links.push(created);
    } catch (cause) {
      const field = length > 1 ? 'url' : 'code';
      if (invalidField(cause) !== field || planned.length === 1)
        return { links, remaining: [...remaining, ...planned.slice(i)], error: cause as Error };
      remaining.push(link);
      const action = length > 1 ? `shorten “${link.typedUrl}”` : `create /${link.code}`;
      error ??= new InputError(field, `could not ${action}. ${errorText(cause)}`);
    }
  }
  return { links, remaining, error };
}
