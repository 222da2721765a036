// SPDX-License-Identifier: Apache-2.0
import type { NodeOptionTable } from './node-option-spec.ts';

/** Options for the search index. */
export const searchOptions = {
  'search.enabled': {
    field: 'spec.search.enabled',
    kind: 'bool',
    default: true,
    help: 'Serve link searches and tag counts. The index uses no resources until the first search, or the first write that stops a link.',
  },
  'search.nodes': {
    field: 'spec.search.nodes',
    kind: 'list',
    default: [],
    maxItems: 64,
    help: 'Names of the nodes that keep a search index; other nodes forward searches to them. If empty, every node keeps its own. Use the same value on all nodes.',
  },
  'search.maxLinks': {
    field: 'spec.search.maxLinks',
    kind: 'int',
    default: 100_000_000,
    min: 1,
    max: 100_000_000,
    unit: 'links',
    help: 'Maximum number of links in the search index, which is also limited to half of the volume. Above either limit, the oldest links are left out, starting with those that have no tag or UTM value.',
  },
} as const satisfies NodeOptionTable;
