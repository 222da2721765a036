// SPDX-License-Identifier: Apache-2.0
import type { Methods, TagList } from './api.gen.ts';
import { allPages } from './pages.ts';

type TagQuery = Pick<NonNullable<Parameters<Methods['listTags']>[0]>, 'creatorId' | 'status'>;

/** Returns every tag, with the most used first. */
export async function allTags(
  api: Methods,
  query: TagQuery,
  options?: { readonly signal: AbortSignal },
): Promise<TagList> {
  const pages = await allPages(async (cursor) => api.listTags({ ...query, limit: 1000, cursor }, options));
  // A tag whose count falls between two requests can be on both pages.
  const tags = new Map(pages.flatMap((page) => page.tags).map((one) => [one.tag, one]));
  return { ...pages.at(-1), tags: [...tags.values()], complete: pages.every(({ complete }) => complete) };
}
