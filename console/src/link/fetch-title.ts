// SPDX-License-Identifier: Apache-2.0
// Asks the node for the title of a destination, if `links.fetchTitles` is on. Nothing waits for a title.
import type { Api } from '@shortlink/client';
import { useEffect, useState } from 'preact/hooks';
import { api } from '../state/api.ts';
import { nodeSettings } from '../state/node-settings.ts';
import { refreshQueries } from '../state/use-query.ts';
import { completeUrl, splitUrls, withScheme, wordsAfter } from '../text/typed-urls.ts';
import { untagged } from './utm.ts';

const debounceMs = 500;

/** The request has no UTM parameters, so that it does not count as a visit of the campaign. */
export async function fetchTitle(url: string): Promise<string | undefined> {
  return (await api.fetchTitle({ body: { url: untagged(completeUrl(url)) } })).title;
}

/** Returns the title of the only URL in the text, once it is known. */
export function useFetchedTitle(text: string): string | undefined {
  const [fetched, setFetched] = useState<{ url: string; title: string | undefined }>();
  const [first = '', ...others] = splitUrls(text);
  const url = others.length === 0 && wordsAfter(first) === undefined ? untagged(withScheme(first)) : '';
  useEffect(() => {
    if (!nodeSettings.fetchesTitles || !/^https?:\/\/./i.test(url)) return undefined;
    let isCurrent = true;
    const load = async (): Promise<void> => {
      const title = await fetchTitle(url).catch(() => undefined);
      if (isCurrent) setFetched({ url, title });
    };
    const timer = setTimeout(() => void load(), debounceMs);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [url]);
  return fetched?.url === url ? fetched.title : undefined;
}

/** Adds titles to links that were created before theirs was known. It skips a link that has changed since. */
export async function addTitles(links: readonly Api.Link[]): Promise<void> {
  if (!nodeSettings.fetchesTitles) return;
  const untitled = links.filter(({ title }) => title === undefined);
  for (const url of new Set(untitled.map((link) => untagged(link.url)))) {
    const title = await fetchTitle(url).catch(() => undefined);
    if (title === undefined) continue;
    for (const { code, revision } of untitled.filter((link) => untagged(link.url) === url))
      await api.updateLink({ code, ifRevision: revision, body: { title } }).catch(() => undefined);
    refreshQueries();
  }
}
