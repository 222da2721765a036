// SPDX-License-Identifier: Apache-2.0
// Handles link searches and tag counts. An empty parameter, as an HTML form sends it, is the same as none.
import type { searchOperations } from '@shortlink/api/resources/search.ts';
import type { SearchService } from '../../services/search/search.ts';
import type { Handlers } from './handler.ts';
import { linkJson } from './link-json.ts';

export function searchHandlers(search: SearchService): Handlers<typeof searchOperations> {
  return {
    searchLinks: async ({ q, tag, creatorId, url, disabled, limit, cursor }, { options }) => {
      const tags = tag?.filter((one) => one.trim() !== '');
      const filter = { text: q, tags, creatorId: unlessEmpty(creatorId), url: unlessEmpty(url), disabled };
      const page = await search.links({ ...filter, limit, cursor: unlessEmpty(cursor) }, options);
      return { ...page, links: page.links.map(linkJson) };
    },
    listTags: async ({ creatorId, limit }, { options }) =>
      search.tags({ creatorId: unlessEmpty(creatorId), limit }, options),
  };
}

function unlessEmpty(text: string | undefined): string | undefined {
  return text === '' ? undefined : text;
}
