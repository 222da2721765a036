// SPDX-License-Identifier: Apache-2.0
// Public operations through which clients find the OpenAPI document and the live listener.
import { z } from 'zod';
import { operation } from '../operation.ts';

const names = z.array(z.string()).optional();

export const discoveryOperations = {
  watch: operation({
    method: 'GET',
    path: '/api/v1/watch',
    tag: 'links',
    summary: 'Watch links, keys and streams',
    description:
      'Redirects to the live listener, which sends the server-sent events change, mark and reset. Most HTTP clients drop the Authorization header when a redirect changes the port, so call the live listener directly or pass access_token.',
    parameters: {
      code: names.describe('Link codes.'),
      key: names.describe('Keys, as percent-encoded bytes.'),
      prefix: names.describe('Key prefixes.'),
      creatorId: names.describe('Creators whose links to watch.'),
      stream: names.describe('Stream names or patterns.'),
      from: z
        .string()
        .optional()
        .describe('The event ID to resume after, or `now` for changes only. The Last-Event-ID header overrides it.'),
    },
    response: {
      status: 307,
      description: 'A redirect to the live listener.',
      headers: { Location: 'The same path and query on the live listener.' },
    },
    errors: ['noSuchResource'],
    access: 'public',
  }),
  getDescription: operation({
    method: 'GET',
    path: '/openapi.json',
    tag: 'meta',
    summary: 'Get the OpenAPI document',
    response: {
      status: 200,
      description: 'The OpenAPI 3.1 document.',
      schema: z.object({ openapi: z.string(), info: z.unknown(), paths: z.unknown() }).meta({ id: 'Document' }),
    },
    access: 'public',
  }),
};
