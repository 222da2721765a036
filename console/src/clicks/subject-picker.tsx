// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { api } from '../state/api.ts';
import { route, setParam } from '../state/route.ts';
import { useQuery } from '../state/use-query.ts';
import { ownerIn } from '../state/workspace.ts';
import { FilterPicker, matching } from '../ui/filter-picker.tsx';
import type { Choice } from '../ui/filter-picker.tsx';
import { reportFailure } from '../ui/toasts.ts';
import { useCampaigns } from './campaign-picker.tsx';
import { subjectKinds } from './compared.ts';
import type { Subject } from './compared.ts';
import type { Chosen } from './filters.ts';

const choicesPerKind = 10;

function add(param: Subject['param'], value: string): void {
  setParam(param, ...route.value.params.getAll(param), value);
}

function isCompared(param: Subject['param'], value: string): boolean {
  return route.value.params.has(param, value);
}

/** Adds a campaign, a tag or a link to the comparison. It offers no campaigns or tags while one is a filter. */
export function SubjectPicker({ tags, chosen }: { readonly tags: readonly string[]; readonly chosen: Chosen }): VNode {
  const [text, setText] = useState<string>();
  const campaigns = useCampaigns(text);
  const { tag, domain } = chosen;
  const filter = { creatorId: ownerIn(route.value.params), tag: tag === undefined ? [] : [tag], domain };
  const search = async (q: string, options = {}) =>
    (await api.searchLinks({ ...filter, q, limit: choicesPerKind }, options)).links;
  const { data: links = [] } = useQuery(JSON.stringify([text]), async (options) =>
    text === undefined ? [] : search(text, options),
  );
  const choicesOf = (param: Subject['param'], all: readonly Choice[]) => {
    const choices = all
      .filter(({ value }) => !isCompared(param, value) && !(subjectKinds[param].selector in chosen))
      .map((one) => ({
        ...one,
        value: `${param}=${one.value}`,
        text: `${subjectKinds[param].nameOf(one.value)} ${one.text}`.trim(),
        add: () => add(param, one.value),
      }));
    return matching(choices, text ?? '').slice(0, choicesPerKind);
  };
  const choices = [
    ...choicesOf(
      'compareCampaign',
      campaigns.choices.map((one) => ({ ...one, text: '' })),
    ),
    ...choicesOf(
      'compareTag',
      tags.map((value) => ({ value, text: '' })),
    ),
    ...choicesOf(
      'compare',
      links.map(({ code, title = '' }) => ({ value: code, text: title })),
    ),
  ];
  /** Enter can precede the results of the search, which also covers destinations and notes. */
  const addTyped = async (typed: string): Promise<void> => {
    const link = (await search(typed)).find(({ code }) => !isCompared('compare', code));
    if (link === undefined) throw new Error(`no other campaign, tag or link matches “${typed}”`);
    add('compare', link.code);
  };
  const choose = (value: string): void => {
    const choice = choices.find((one) => one.value === value);
    if (choice) choice.add();
    else void addTyped(value).catch(reportFailure);
  };
  return (
    <FilterPicker
      label="Add"
      title="Campaign, tag or link to compare"
      choices={campaigns.isLoading ? [] : choices}
      chosen={[]}
      note={campaigns.note ?? (choices.length === 0 ? 'No other campaign, tag or link has this name.' : undefined)}
      onSearch={setText}
      onToggle={choose}
    />
  );
}
