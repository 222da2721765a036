// SPDX-License-Identifier: Apache-2.0
// Leads clients of the HTTP API who want to watch to the listener `live` of the same node.
import { liveLocation } from './live-location.ts';
import type { LiveTarget } from './live-location.ts';
import type { OpenApiParameter, Route } from './route.ts';

const texts = { type: 'array', items: { type: 'string' } };
const parameters: readonly OpenApiParameter[] = [
  { name: 'code', in: 'query', description: 'Links.', schema: texts },
  { name: 'key', in: 'query', description: 'Keys: any bytes, percent-encoded.', schema: texts },
  { name: 'prefix', in: 'query', description: 'All keys that begin with it.', schema: texts },
  { name: 'creatorId', in: 'query', description: 'All links of a creator.', schema: texts },
  { name: 'stream', in: 'query', description: 'Streams, by name or pattern.', schema: texts },
  {
    name: 'from',
    in: 'query',
    description:
      'The id of an event, to go on after it; or now, for changes only. The header Last-Event-ID has priority.',
    schema: { type: 'string' },
  },
];

/** `live`: undefined when the node has no such listener that is as safe as this one. */
export function watchRedirect(live: LiveTarget | undefined): Route {
  return {
    method: 'GET',
    path: '/api/v1/watch',
    scope: undefined,
    operation: {
      id: 'watch',
      tag: 'links',
      summary: 'Be told how links and keys are, and what changes',
      description:
        'Redirects to the live port, which sends the server-sent events change, mark and reset. Most HTTP clients drop the Authorization header when a redirect changes the port, so call the live port directly or pass access_token.',
      parameters,
      success: {
        status: 307,
        description: 'Ask there.',
        headers: { Location: 'The same path and query at the listener live of this node.' },
      },
      problems: ['noSuchResource'],
    },
    handle: async (request) => {
      const query = request.queryText === '' ? '' : `?${request.queryText}`;
      const location = `${liveLocation(live, request)}/api/v1/watch${query}`;
      return { status: 307, headers: { location, 'access-control-allow-origin': '*' } };
    },
  };
}
