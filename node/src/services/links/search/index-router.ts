// SPDX-License-Identifier: Apache-2.0
// Chooses the index that serves a query: either this node's own index, or the index of a node listed in `search.nodes`.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { remainingMs } from '../../../ports/deadline.ts';
import type { SearchEndpoint } from '../../../ports/search-index.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { decodeIndexMessage, encodeIndexMessage, isIndexResponse } from './index-messages.ts';
import type { IndexRequest, IndexResponse } from './index-messages.ts';

export interface IndexLocations {
  /** Undefined if this node keeps no index. */
  readonly local: SearchEndpoint | undefined;
  /** The names of the nodes that keep an index. */
  readonly nodes: readonly string[];
  readonly remote: (node: NodeId) => SearchEndpoint;
}

/** @throws ServiceError unavailable */
export type IndexRouter = (request: IndexRequest, options: CallOptions) => Promise<IndexResponse>;

export function newIndexRouter(
  { shards, clock }: Pick<ServiceDependencies, 'shards' | 'clock'>,
  { local, nodes, remote }: IndexLocations,
): IndexRouter {
  let turn = 0;
  // Rotates through the remote indexes. An index is built only when it is queried, so querying them in round-robin
  // order keeps every index ready to take over if another fails.
  const remoteEndpoints = (): readonly SearchEndpoint[] => {
    const members = currentMap(shards).nodes.filter(({ name }) => nodes.includes(name));
    if (members.length === 0)
      throw new ServiceError('unavailable', `search.nodes (${nodes.join(', ')}) names no member of the cluster`);
    const first = turn++ % members.length;
    return [...members.slice(first), ...members.slice(0, first)].map(({ id }) => remote(id));
  };
  return async (request, options) => {
    const endpoints = local === undefined ? remoteEndpoints() : [local];
    for (const endpoint of endpoints) {
      // Limit each attempt, so that a hung node leaves time to try the next one.
      const timeoutMs = remainingMs(clock, options) / (endpoint === endpoints.at(-1) ? 1 : 2);
      const bytes = await endpoint(encodeIndexMessage(request), timeoutMs);
      const response = bytes && decodeIndexMessage(bytes, isIndexResponse);
      if (response !== undefined) return response;
    }
    const where = local === undefined ? nodes.join(', ') : 'this node';
    throw new ServiceError('unavailable', `the search index on ${where} is unavailable; retry, or check the node log`);
  };
}
