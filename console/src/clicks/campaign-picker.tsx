// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { campaignName, utmValuesOf } from '../link/utm.ts';
import { api } from '../state/api.ts';
import { route } from '../state/route.ts';
import { useQuery } from '../state/use-query.ts';
import { ownerIn } from '../state/workspace.ts';
import { errorText } from '../text/error-text.ts';
import { FilterPicker } from '../ui/filter-picker.tsx';
import type { Choice } from '../ui/filter-picker.tsx';
import { comparisonFilters } from './compared.ts';
import { periodOf } from './periods.ts';

interface CampaignPickerProps {
  readonly label: string;
  readonly chosen?: string | undefined;
  /** Set if the campaign is to be compared with these. */
  readonly compared?: readonly string[];
  readonly onChoose: (campaign: string) => void;
}

interface Campaigns {
  readonly choices: readonly Choice[];
  readonly isLoading: boolean;
  readonly note: string | undefined;
}

const allTime = new URLSearchParams({ days: 'all', tz: 'UTC' });
const searchedLinksMax = 100;

/** The rows of the breakdown that name no campaign. */
const remainders = new Set(['', 'none', '(unknown)']);

/**
 * Lists the campaigns of the screen's owner, domain and tag, regardless of the period. That is a large query, so it runs
 * only while the list is open, which is while `text` is defined.
 */
export function useCampaigns(text: string | undefined): Campaigns {
  const isOpen = text !== undefined;
  const { params } = route.value;
  const { tag, domain } = comparisonFilters(params);
  const scope = { creatorId: ownerIn(params), domain };
  const search = { ...scope, tag: tag === undefined ? [] : [tag], q: `utm_campaign ${text}`, limit: searchedLinksMax };
  const clicked = useQuery(String(isOpen), async (options) =>
    isOpen
      ? api.getClicks({ ...periodOf(allTime, Date.now()), ...scope, tag, currentLinks: true }, options)
      : undefined,
  );
  const found = useQuery(`${isOpen} ${text}`, async (options) =>
    isOpen ? api.searchLinks(search, options) : undefined,
  );
  // Showing the faster response first would move the choices under the pointer.
  if (clicked.isLoading) return { choices: [], isLoading: true, note: 'Loading…' };
  return {
    choices: campaignChoices(clicked.data?.utmCampaigns ?? [], found.data?.links ?? []),
    isLoading: false,
    note: clicked.error === undefined ? undefined : errorText(clicked.error),
  };
}

export function CampaignPicker({ label, chosen, compared, onChoose }: CampaignPickerProps): VNode {
  const [text, setText] = useState<string>();
  const { choices, note } = useCampaigns(text);
  return (
    <FilterPicker
      label={label}
      title={compared && 'Campaign to compare'}
      choices={choices.filter(({ value }) => !compared?.includes(value))}
      chosen={chosen === undefined ? [] : [chosen]}
      note={note}
      onSearch={setText}
      onToggle={(value) => onChoose(campaignName(value))}
    />
  );
}

/** Returns the clicked campaigns, followed by those that only the links name. */
function campaignChoices(clicked: readonly Api.ClickShare[], links: readonly { readonly url: string }[]) {
  const counts = new Map(clicked.map(({ name, clicks }) => [name, clicks]));
  const names = new Set([...counts.keys(), ...links.map(({ url }) => campaignName(utmValuesOf(url).campaign ?? ''))]);
  return [...names]
    .filter((name) => !remainders.has(name))
    .map((name) => ({ value: name, text: name, count: counts.get(name) }));
}
