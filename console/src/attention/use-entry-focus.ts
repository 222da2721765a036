// SPDX-License-Identifier: Apache-2.0
// Keeps the keyboard focus in the list when a fix removes the entry that had it.
import type { Api } from '@shortlink/client';
import type { RefObject } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { keyOf } from './entry-key.ts';

export interface EntryFocus {
  readonly list: RefObject<HTMLUListElement | null>;
  readonly onFocus: (entry: Api.AttentionEntry) => void;
}

/** The focus moves to the next entry rather than to its button, so that a repeated key press changes nothing. */
export function useEntryFocus(entries: readonly Api.AttentionEntry[]): EntryFocus {
  const list = useRef<HTMLUListElement>(null);
  const focused = useRef<{ readonly key: string; readonly index: number } | undefined>(undefined);
  useLayoutEffect(() => {
    const last = focused.current;
    if (last === undefined || entries.some((entry) => keyOf(entry) === last.key)) return;
    focused.current = undefined;
    if (document.activeElement !== document.body) return;
    const next = list.current?.children[Math.min(last.index, entries.length - 1)] ?? document.querySelector('main h1');
    if (!(next instanceof HTMLElement)) return;
    next.tabIndex = -1;
    next.focus({ preventScroll: true });
  });
  const onFocus = (entry: Api.AttentionEntry): void => {
    focused.current = { key: keyOf(entry), index: entries.indexOf(entry) };
  };
  return { list, onFocus };
}
