// SPDX-License-Identifier: Apache-2.0
// The selection of a list, which spans its pages, outlives the screen and edits of its links, and is cleared when the filters change.
import type { Api } from '@shortlink/client';
import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { ShownLink } from '../link/link-actions.ts';
import { statusOf } from '../link/link-state.ts';
import { changedLink } from '../state/api.ts';
import { departedLink } from '../state/departed-link.ts';
import { Store, useStore } from '../state/store.ts';
import { formatNumber } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { Button } from '../ui/button.tsx';
import { totalMax } from './find-links.ts';

type Link = Api.FoundLink;

export interface Selection {
  readonly links: readonly Link[];
  readonly page: readonly Link[];
  /** The rows are still those of the previous filters. They stay visible while the next ones load, but take no input. */
  readonly isStale: boolean;
  readonly has: (link: Link) => boolean;
  readonly isOnPage: (link: Link) => boolean;
  readonly set: (links: readonly Link[], isSelected: boolean) => void;
  /** With `isRange`, also changes the rows up to the one that was toggled last. */
  readonly toggle: (link: Link, isRange: boolean) => void;
  readonly clear: () => void;
}

/** The key identifies a list's filters. */
interface Keyed<Links> {
  readonly key: string;
  readonly links: Links;
}

const current = new Store<Keyed<Map<string, Link>>>({ key: '', links: new Map() });

// The next action needs the new version, also of a link on another page. The list renders again when a change has
// ended, so the map is not copied for each link.
changedLink.subscribe((link) => {
  const { links } = current.value;
  const selected: (Link & ShownLink) | undefined = link && links.get(link.code);
  if (link === undefined || selected === undefined) return;
  // A link that was just changed is no longer unused.
  if (selected.unusedSince === undefined) links.set(link.code, { ...link, status: statusOf(link) });
  else links.delete(link.code);
});
departedLink.subscribe((code) => current.value.links.delete(code));

export function useSelection(key: string, shown: Keyed<readonly Link[]> | undefined): Selection {
  const state = useStore(current);
  const anchor = useRef('');
  const clear = (): void => current.set({ key, links: new Map() });
  useLayoutEffect(() => {
    if (state.key !== key) clear();
  }, [key]);
  const page = shown?.key === key ? shown.links : [];
  const isStale = shown !== undefined && shown.key !== key;
  const selected = new Map(state.key === key ? state.links : []);
  // Writes are conditional on the revision, so act on the version that the user sees.
  for (const link of page)
    if (link.revision >= (selected.get(link.code)?.revision ?? Infinity)) selected.set(link.code, link);
  const set: Selection['set'] = (links, isSelected) => {
    const next = new Map(selected);
    for (const link of links) {
      if (isSelected) next.set(link.code, link);
      else next.delete(link.code);
    }
    // The filters may have changed while all matches were loaded.
    if (current.value.key === key) current.set({ key, links: next });
  };
  const toggle: Selection['toggle'] = (link, isRange) => {
    const [at, from] = [page.indexOf(link), page.findIndex(({ code }) => code === anchor.current)];
    set(
      isRange && from !== -1 ? page.slice(Math.min(at, from), Math.max(at, from) + 1) : [link],
      !selected.has(link.code),
    );
    anchor.current = link.code;
  };
  return {
    links: [...selected.values()],
    page,
    isStale,
    has: ({ code }) => selected.has(code),
    isOnPage: ({ code }) => page.some((link) => link.code === code),
    set,
    toggle,
    clear,
  };
}

export function RowCheckbox({ link, selection }: { readonly link: Link; readonly selection: Selection }): VNode {
  return (
    <input
      type="checkbox"
      aria-label={`Select ${linkName(link.code)}`}
      checked={selection.has(link)}
      onClick={(event) => selection.toggle(link, event.shiftKey)}
    />
  );
}

interface HeaderProps {
  readonly selection: Selection;
  readonly range: string;
  readonly total: number | undefined;
  readonly hasUncountedPages?: boolean;
  readonly loadAll: (onProgress: (count: number) => void) => Promise<readonly Link[]>;
  /** The actions on the selection, or on the list if nothing is selected. */
  readonly children: ComponentChildren;
}

export function ListHeader({ selection, range, total = 0, hasUncountedPages, loadAll, children }: HeaderProps): VNode {
  const { links, page, has, isOnPage, set, clear } = selection;
  const isAll = page.length > 0 && page.every(has);
  const [found, setFound] = useState<number>();
  const selectAll = async (): Promise<void> => set(await loadAll(setFound).finally(() => setFound(undefined)), true);
  return (
    <div class="list-header">
      <input
        type="checkbox"
        aria-label="Select all"
        checked={isAll}
        indeterminate={!isAll && links.length > 0}
        onChange={() => set(page, !isAll)}
      />
      <span role="status">{links.length > 0 ? <strong>{formatNumber(links.length)} selected</strong> : range}</span>
      {isAll && (hasUncountedPages || (links.length < total && total < totalMax)) && (
        <Button variant="quiet" onClick={selectAll}>
          Select all {hasUncountedPages ? 'matches' : formatNumber(total)}
        </Button>
      )}
      {found !== undefined && <small role="status">{formatNumber(found)} found so far</small>}
      {!links.every(isOnPage) && (
        <Button variant="quiet" label="Clear the selection" onClick={clear}>
          Clear
        </Button>
      )}
      <div class={links.length > 0 ? 'actions bulk' : 'actions'}>{children}</div>
    </div>
  );
}
