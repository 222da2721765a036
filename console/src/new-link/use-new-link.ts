// SPDX-License-Identifier: Apache-2.0
import { ShortlinkError } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { defaultDomain, joinCode } from '@shortlink/client/codes.ts';
import type { RefObject } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { isUnknownOutcome } from '../jobs/unknown-outcomes.ts';
import { withTypedCampaign, withUrl } from '../link/campaign.ts';
import { draftFields } from '../link/draft.ts';
import type { DraftField } from '../link/draft.ts';
import { addTitles, useFetchedTitle } from '../link/fetch-title.ts';
import { ignoresCase } from '../link/go-link-domains.ts';
import { rememberCampaign } from '../link/recent-utm.ts';
import { hasStatus } from '../state/api.ts';
import { route, setParam } from '../state/route.ts';
import { recall, remember } from '../state/storage.ts';
import { useStore } from '../state/store.ts';
import { useFieldErrors } from '../state/use-field-errors.ts';
import { refreshQueries } from '../state/use-query.ts';
import { useSubmit } from '../state/use-submit.ts';
import { invalidField } from '../text/error-text.ts';
import { fieldLabels } from '../text/field-labels.ts';
import type { FieldProps } from '../ui/field.tsx';
import { blank, codeOf, createLinks, newLinkDraft, valuesOf } from './create-links.ts';
import type { Planned, Typed, Values } from './create-links.ts';
import { copyCreated } from './created-links.tsx';
import type { Created } from './created-links.tsx';

export interface NewLinkForm {
  readonly ref: RefObject<HTMLFormElement | null>;
  readonly values: Values;
  readonly typed: Typed;
  readonly change: (typed: Typed) => void;
  readonly bind: (name: DraftField | 'code') => FieldProps;
  readonly domain: string;
  readonly setDomain: (name: string) => void;
  readonly submit: (event: Event) => void;
  readonly isBusy: boolean;
  /** The field that the last submission was rejected for. */
  readonly invalidField: string | undefined;
  /** An error that belongs to no field. */
  readonly error: unknown;
  /** The full code, if the last submission found it taken. */
  readonly takenCode: string | undefined;
  /** Whether the last submission was rejected because its URL points to this service. */
  readonly isOwnUrl: boolean;
  readonly created: Created | undefined;
  /** Reports a link that was restored instead of created. */
  readonly onRestored: (link: Api.Link) => Promise<void>;
}

const fields = ['url', 'title', 'code'] as const;

/** The state of the form for new links. `onCleared` runs when a submission has succeeded entirely. */
export function useNewLink(domains: readonly Api.Domain[], onCleared: () => void): NewLinkForm {
  const ref = useRef<HTMLFormElement>(null);
  const typed = useStore(newLinkDraft);
  const [created, setCreated] = useState<Created>();
  const chosen = typed.domain ?? recall('domain') ?? defaultDomain;
  const domain =
    domains.length === 0 || domains.some(({ name }) => name === chosen) ? chosen : (domains[0]?.name ?? defaultDomain);
  const code = ignoresCase(domains, domain) ? typed.code.toLowerCase() : typed.code;
  const values = valuesOf({ ...typed, code }, useFetchedTitle(typed.title === undefined ? typed.url : ''));
  usePrefill();
  const finish = async (links: readonly Api.Link[], remaining: readonly Planned[]): Promise<void> => {
    // Whatever the user has typed since submitting is kept.
    if (newLinkDraft.value === typed) {
      const url = [...new Set(remaining.map(({ typedUrl }) => typedUrl))].join('\n');
      const channels = [...new Set(remaining.flatMap((link) => link.channels))];
      newLinkDraft.set(remaining.length === 0 ? blank : { ...typed, url, channels });
      if (remaining.length === 0) onCleared();
    }
    for (const { url } of links) rememberCampaign(url);
    if (typed.title === undefined) void addTitles(links);
    setCreated(await copyCreated(links));
  };
  const { submit, isBusy, error } = useSubmit(async () => {
    setCreated(undefined);
    const outcome = await createLinks(values, domain);
    if (outcome.links.length > 0) await finish(outcome.links, outcome.remaining);
    // A title that is fetched later would make the next attempt another request.
    if (isUnknownOutcome(outcome.error))
      newLinkDraft.set({ ...newLinkDraft.value, title: newLinkDraft.value.title ?? values.title });
    if (outcome.error !== undefined) throw outcome.error;
  });
  const errors = useFieldErrors(ref, error, ['code', ...draftFields]);
  const isTaken = hasStatus(error, 409) && errors.of('code') !== undefined && values.channels.length === 0;
  return {
    ref,
    values,
    typed,
    change: (next) => newLinkDraft.set(next),
    bind: (name) => ({
      label: name === 'code' ? 'Custom code' : fieldLabels[name],
      value: name === 'code' ? typed.code : values[name],
      error: errors.of(name),
      onChange: (value) => {
        errors.onEdit(name);
        const draft = newLinkDraft.value;
        newLinkDraft.set(name === 'url' ? withUrl(draft, value) : { ...draft, [name]: value });
      },
    }),
    domain,
    setDomain: (name) => {
      errors.onEdit('code');
      newLinkDraft.set({ ...newLinkDraft.value, domain: name });
      remember('domain', name);
    },
    submit,
    isBusy,
    invalidField: invalidField(error),
    error: errors.general,
    takenCode: isTaken ? joinCode(codeOf(values), domain) : undefined,
    isOwnUrl: error instanceof ShortlinkError && error.reason === 'ownHost' && errors.of('url') !== undefined,
    created,
    onRestored: async (link) => {
      errors.onEdit('code');
      await finish([link], []);
      refreshQueries();
    },
  };
}

/**
 * Fills in the form for new links from `#/?url=…&title=…&code=…&domain=…`. The page for an unknown go link, the
 * bookmarklet and the share target open that route. Moves the parameters into the form, so that a reload does not
 * repeat them. `domain` alone filters the list.
 */
function usePrefill(): void {
  const { params } = useStore(route);
  useLayoutEffect(() => {
    const given = fields.filter((name) => params.has(name));
    if (given.length === 0) return;
    const values = Object.fromEntries(given.map((name) => [name, params.get(name)?.replaceAll(/\p{Cc}+/gu, ' ')]));
    const domain = params.get('domain');
    newLinkDraft.set(withTypedCampaign({ ...newLinkDraft.value, ...values, ...(domain && { domain }) }));
    for (const name of [...given, 'domain']) setParam(name);
  }, [params]);
}
