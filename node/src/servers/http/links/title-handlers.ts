// SPDX-License-Identifier: Apache-2.0
import type { titleOperations } from '@shortlink/api/resources/titles.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Titles } from '../../../services/links/titles/titles.ts';
import type { Handlers } from '../request/handler.ts';

export function titleHandlers(titles: Titles | undefined): Handlers<typeof titleOperations> {
  return {
    fetchTitle: async ({ body }, { principal }) => {
      if (titles === undefined)
        throw new ServiceError('preconditionFailed', 'this node does not fetch titles; set links.fetchTitles');
      // A person's sessions and keys share one rate limit.
      return { title: await titles.fetch(body.url, principal?.user?.id ?? principal?.id ?? '') };
    },
  };
}
