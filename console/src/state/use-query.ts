// SPDX-License-Identifier: Apache-2.0
import { useEffect, useState } from 'preact/hooks';
import { detectSignOut, session } from './session.ts';
import { Store, useStore } from './store.ts';

export interface Query<T> {
  /** The last successful result. It stays visible while reloading, and if a refresh fails. */
  readonly data?: T | undefined;
  readonly error?: unknown;
  /** True until the first response for the current key. */
  readonly isLoading: boolean;
}

const pollMs = 5000;
/** A slow query is repeated less often, so that an open tab uses at most this share of a node's time. */
const pollShare = 0.05;
const pollMaxMs = 60_000;
const refreshes = new Store(0);

export function refreshQueries(): void {
  refreshes.set(refreshes.value + 1);
}

document.addEventListener('visibilitychange', () => {
  if (!document.hidden) refreshQueries();
});

/**
 * Loads data when `key` changes, after every action, and periodically while the tab is visible. A public query needs no
 * session, and is repeated rarely, because all of its readers share one rate limit. A cheap query whose
 * slowness is itself news, such as a status, has the fixed interval `everyMs`.
 */
export function useQuery<T>(
  key: string,
  load: (options: { signal: AbortSignal }) => Promise<T>,
  { isPublic = false, everyMs }: { readonly isPublic?: boolean; readonly everyMs?: number } = {},
): Query<T> {
  const [result, setResult] = useState<{ key?: string; data?: T | undefined; error?: unknown }>({});
  const refresh = useStore(refreshes);
  const { status } = useStore(session);
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    let timer: number | undefined;
    let hasWholeResult = false;
    const poll = async (startMs = performance.now()): Promise<void> => {
      let delayMs = pollMs;
      try {
        const data = await load({ signal });
        delayMs = Math.min(pollMaxMs, Math.max(pollMs, (performance.now() - startMs) / pollShare));
        if (signal.aborted) return;
        // The next request continues a count that the node has paused. Meanwhile, the previous count stays visible.
        const isPaused = data instanceof Object && 'linksRead' in data;
        if (!isPaused || !hasWholeResult) setResult({ key, data });
        hasWholeResult ||= !isPaused;
        if (isPaused && !document.hidden) return void poll(startMs);
      } catch (error) {
        if (signal.aborted) return;
        detectSignOut(error);
        setResult((last) => ({ key, error, data: last.key === key ? last.data : undefined }));
      }
      if (!document.hidden) timer = setTimeout(() => void poll(), everyMs ?? (isPublic ? pollMaxMs : delayMs));
    };
    // A retry shows the loading state again.
    setResult((last) => (last.data === undefined ? {} : last));
    if (isPublic || status === 'signedIn') void poll();
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [key, refresh, status]);
  return { data: result.data, error: result.error, isLoading: result.key !== key };
}
