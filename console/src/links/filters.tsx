// SPDX-License-Identifier: Apache-2.0
// The search box and filters of the link list. Their state is in the route, so a view can be bookmarked.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { api } from '../state/api.ts';
import { route, setParam } from '../state/route.ts';
import { useStore } from '../state/store.ts';
import { usePageEvent } from '../state/use-page-event.ts';
import { useQuery } from '../state/use-query.ts';
import { Icon } from '../ui/icon.tsx';

const debounceMs = 150;
const suggestedTags = 12;

export function toggleTag(tag: string): void {
  const tags = route.value.params.getAll('tag');
  setParam('tag', ...(tags.includes(tag) ? tags.filter((other) => other !== tag) : [...tags, tag]));
}

export function Filters({ user }: { readonly user: Api.Session }): VNode {
  const { params } = useStore(route);
  const creatorId = params.get('creator') ?? '';
  const { data } = useQuery(creatorId, async (options) =>
    api.listTags({ limit: suggestedTags, ...(creatorId && { creatorId }) }, options),
  );
  const counts = new Map(data?.tags.map(({ tag, count }) => [tag, count]));
  const tags = [...new Set([...counts.keys(), ...params.getAll('tag')])];
  const creator = creatorId || (user.role === 'member' ? undefined : user.creatorId);
  return (
    <search class="filters">
      <SearchBox query={params.get('q') ?? ''} />
      <div class="select">
        <select
          aria-label="Status"
          value={params.get('status') ?? ''}
          onChange={(event) => setParam('status', event.currentTarget.value)}
        >
          <option value="">Any status</option>
          <option value="active">Active</option>
          <option value="disabled">Disabled</option>
        </select>
        <Icon name="down" />
      </div>
      <div class="select">
        <select
          aria-label="Sort"
          value={params.get('sort') ?? ''}
          onChange={(event) => setParam('sort', event.currentTarget.value)}
        >
          <option value="">Newest</option>
          <option value="clicks">Most clicked</option>
        </select>
        <Icon name="down" />
      </div>
      <div class="chips">
        {creator && (
          <button
            type="button"
            class="chip"
            aria-pressed={creatorId !== ''}
            onClick={() => setParam('creator', creatorId ? '' : creator)}
          >
            Created by {creator === user.creatorId ? 'me' : creator}
          </button>
        )}
        {tags.map((tag) => (
          <button
            key={tag}
            type="button"
            class="chip"
            aria-pressed={params.has('tag', tag)}
            onClick={() => toggleTag(tag)}
          >
            <bdi class="truncate">{tag}</bdi> <small>{counts.get(tag)?.toLocaleString('en')}</small>
          </button>
        ))}
      </div>
    </search>
  );
}

function SearchBox({ query }: { readonly query: string }): VNode {
  const [text, setText] = useState(query);
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => setText(query), [query]);
  useLayoutEffect(() => {
    const timer = text === query ? undefined : setTimeout(() => setParam('q', text), debounceMs);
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
        aria-label="Search links"
        aria-keyshortcuts="/"
        placeholder="Search links"
        value={text}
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
