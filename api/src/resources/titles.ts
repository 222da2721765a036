// SPDX-License-Identifier: Apache-2.0
import { limits } from '@shortlink/common/limits.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { policy } from '../policy.ts';

export const titleOperations = {
  fetchTitle: operation({
    method: 'POST',
    path: '/api/v1/links:fetchTitle',
    tag: 'links',
    summary: 'Fetch the title of a destination',
    description:
      'Requires `links.fetchTitles`. The node follows up to 5 redirects, and reads at most 1 MiB within 3 seconds. Each caller may fetch 30 titles a minute from each node.',
    body: z
      .strictObject({ url: z.string().meta({ format: 'uri', maxLength: limits.urlMaxBytes }) })
      .meta({ id: 'TitleRequest' }),
    response: {
      status: 200,
      description: 'The title of the page.',
      schema: z
        .object({ title: z.string().optional().describe('Absent if the page has none, or could not be fetched.') })
        .meta({ id: 'FetchedTitle' }),
    },
    errors: ['preconditionFailed'],
    access: 'api',
    permissions: () => policy.link.create(),
  }),
};
