// SPDX-License-Identifier: Apache-2.0
// The search box and filters of the link list. Their state is in the route, so a view can be bookmarked.
import type { Api } from '@shortlink/client';
import { defaultDomain } from '@shortlink/client/codes.ts';
import { teamNameOf } from '@shortlink/client/team-names.gen.ts';
import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { OwnerFilterNotice } from '../owners/owner-filter-notice.tsx';
import { api } from '../state/api.ts';
import { useOwnerNames } from '../state/owner-names.ts';
import { route, setParam } from '../state/route.ts';
import { canEdit } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { usePageEvent } from '../state/use-page-event.ts';
import { useQuery } from '../state/use-query.ts';
import { canReadAll, workspaceOwner } from '../state/workspace.ts';
import { readableHostOf } from '../text/primary-hosts.ts';
import { FilterPicker } from '../ui/filter-picker.tsx';
import type { Choice } from '../ui/filter-picker.tsx';
import { Icon } from '../ui/icon.tsx';
import { ToolbarSelect } from '../ui/select.tsx';
import { filterOf, pageMax, statusLabels } from './find-links.ts';
import type { Search } from './find-links.ts';
import { TagsDialog } from './tags-dialog.tsx';
import { unusedOptions } from './unused-filter.ts';

const debounceMs = 150;

/** Changes a filter or the order, and returns to the first page. */
export function setFilter(name: string, ...values: readonly string[]): void {
  setParam('page');
  setParam(name, ...values);
}

export function toggleTag(tag: string): void {
  const tags = route.value.params.getAll('tag');
  setFilter('tag', ...(tags.includes(tag) ? tags.filter((other) => other !== tag) : [...tags, tag]));
}

export function toggleOwner(creatorId: string): void {
  setFilter('creator', route.value.params.has('creator', creatorId) ? '' : creatorId);
}

interface FiltersProps {
  readonly user: Api.Session;
  readonly domains: readonly Api.Domain[];
}

export function Filters({ user, domains }: FiltersProps): VNode {
  const { params } = useStore(route);
  const { creatorId, domain, status, tag: chosenTags = [] } = filterOf(params, domains);
  const named = params.get('creator');
  const tags = useTags({ creatorId, status });
  const owners = useOwners(user, status);
  const nameOf = useOwnerNames();
  const [isManaging, setManaging] = useState(false);
  // A narrow display shows the filters on request.
  const [isExpanded, setExpanded] = useState(false);
  const isNarrowed = params.has('status') || params.has('domain') || params.has('unused');
  const names = [...new Set([...domains.map(({ name }) => name), ...(domain ? [domain] : [])])];
  return (
    <search class="filters" data-expanded={isExpanded}>
      <SearchBox label="Search links" />
      <button
        type="button"
        class="button square narrow-only"
        aria-label="Filters"
        aria-expanded={isExpanded}
        data-active={isNarrowed}
        onClick={() => setExpanded(!isExpanded)}
      >
        <Icon name="funnel" />
      </button>
      <FilterSelect label="Status" name="status" options={[['', 'Any status'], ...Object.entries(statusLabels)]} />
      <FilterPicker label="Tag" choices={tags} chosen={chosenTags} onToggle={toggleTag}>
        {canEdit() && tags.length > 0 && (
          <button type="button" onClick={() => setManaging(true)}>
            <Icon name="edit" />
            Manage tags
          </button>
        )}
      </FilterPicker>
      {canReadAll() && (workspaceOwner() === undefined || named !== null) && (
        <FilterPicker label="Owner" choices={owners} chosen={params.getAll('creator')} onToggle={toggleOwner} />
      )}
      {(names.length > 1 || domain) && (
        <FilterSelect
          label="Domain filter"
          name="domain"
          options={[
            ['', 'Any domain'],
            ...names.map((name) => [name, name === defaultDomain ? 'Default' : readableHostOf(name)] as const),
          ]}
        />
      )}
      <FilterSelect label="Activity" name="unused" options={unusedOptions(params)} />
      <div class="chips">
        {(named || creatorId !== workspaceOwner()) && (
          <Chip kind="Owner" text={named ? nameOf(named) : 'All'} onRemove={() => setFilter('creator')} />
        )}
        {chosenTags.map((tag) => (
          <Chip key={tag} kind="Tag" text={tag} onRemove={() => toggleTag(tag)} />
        ))}
        {chosenTags.length === 1 && (
          <a class="chip" href={`#/overview?${analyticsQuery(params)}`}>
            <Icon name="chart" />
            View analytics
          </a>
        )}
      </div>
      {isManaging && <TagsDialog onClose={() => setManaging(false)} />}
      {named && !owners.some(({ value }) => value === named) && <OwnerFilterNotice key={named} text={named} />}
    </search>
  );
}

/** Analytics takes the tag, the owner and the domain under the same names as the list. */
function analyticsQuery(params: URLSearchParams): URLSearchParams {
  return new URLSearchParams([...params].filter(([name]) => ['tag', 'creator', 'domain'].includes(name)));
}

function useTags({ creatorId, status }: Pick<Search, 'creatorId' | 'status'>): readonly Choice[] {
  const { data } = useQuery(`${creatorId} ${status?.join()}`, async (options) =>
    api.listTags({ creatorId, status, limit: pageMax }, options),
  );
  return data?.tags.map(({ tag, count }) => ({ value: tag, text: tag, count })) ?? [];
}

function useOwners({ creatorId: me }: Api.Session, status: Search['status']): readonly Choice[] {
  const { data } = useQuery(`${status?.join()}`, async (options) =>
    api.listCreators({ status, limit: pageMax }, options),
  );
  const nameOf = useOwnerNames();
  const all = (data?.creators ?? []).map(({ creatorId, count }) => ({
    value: creatorId,
    text: nameOf(creatorId),
    count,
  }));
  const own = me
    ? [{ ...all.find(({ value }) => value === me), value: me, text: teamNameOf(me) === undefined ? 'Me' : nameOf(me) }]
    : [];
  return [...own, ...all.filter(({ value }) => value !== me && value !== '')];
}

function Chip({
  kind,
  text,
  onRemove,
}: {
  readonly kind: string;
  readonly text: string;
  readonly onRemove: () => void;
}): VNode {
  return (
    <button type="button" class="chip" title="Remove this filter" onClick={onRemove}>
      <span class="muted">{kind}</span> <bdi class="truncate">{text}</bdi>
      <Icon name="close" />
    </button>
  );
}

interface FilterSelectProps {
  readonly label: string;
  /** The parameter of the route. */
  readonly name: string;
  readonly options: readonly (readonly [value: string, text: string])[];
}

export function FilterSelect({ label, name, options }: FilterSelectProps): VNode {
  const value = useStore(route).params.get(name) ?? '';
  const choose = (choice: string): void => setFilter(name, choice);
  return <ToolbarSelect label={label} value={value} options={options} isActive={value !== ''} onChange={choose} />;
}

function focusFirstLink(event: KeyboardEvent): void {
  if (event.key !== 'ArrowDown') return;
  event.preventDefault();
  document.querySelector<HTMLElement>('.link-summary a')?.focus();
}

export function SearchBox({ label }: { readonly label: string }): VNode {
  const query = useStore(route).params.get('q') ?? '';
  const [text, setText] = useState(query);
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => setText(query), [query]);
  useLayoutEffect(() => {
    const timer = text === query ? undefined : setTimeout(() => setFilter('q', text), debounceMs);
    return () => clearTimeout(timer);
  }, [text]);
  usePageEvent('keydown', (event) => {
    if (event.key !== '/') return;
    event.preventDefault();
    input.current?.focus();
  });
  return (
    <div class="search-box">
      <Icon name="search" />
      <input
        ref={input}
        type="search"
        aria-label={label}
        dir="auto"
        aria-keyshortcuts="/"
        placeholder={label}
        value={text}
        onKeyDown={focusFirstLink}
        onInput={(event) => setText(event.currentTarget.value)}
      />
      {text === '' && (
        <kbd class="wide-only" aria-hidden="true">
          /
        </kbd>
      )}
    </div>
  );
}
