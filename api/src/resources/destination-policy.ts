// SPDX-License-Identifier: Apache-2.0
import { limits } from '@shortlink/common/limits.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { read } from '../permissions.ts';

export const destinationPolicyOperations = {
  getDestinationPolicy: operation({
    method: 'GET',
    path: '/api/v1/destination-policy',
    tag: 'links',
    summary: 'Get the allowed and blocked destination hosts',
    parameters: {
      host: z.string().max(limits.urlMaxBytes).optional().describe('A host to look up in the blocklist.'),
    },
    response: {
      status: 200,
      description: 'The host patterns of the responding node. `*.example.com` matches the subdomains of example.com.',
      schema: z
        .object({
          allowed: z.array(z.string()).describe('If not empty, every new destination must match one of these.'),
          blocked: z.array(z.string()).describe('No new destination may match one of these.'),
          banned: z.array(z.string()).optional().describe('The entries of `blocked` that are bans, if any.'),
          hasBlocklist: z
            .boolean()
            .optional()
            .describe('True if the node has a blocklist, which is too long to return.'),
          isBlocklisted: z.boolean().optional().describe('With `host`, whether the blocklist blocks it.'),
        })
        .meta({ id: 'DestinationPolicy' }),
    },
    access: 'api',
    permissions: () => [read('links', 'all')],
  }),
};
