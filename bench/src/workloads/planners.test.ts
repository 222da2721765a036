// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { measurePlanners } from './planners.ts';

it('keeps every link through the merges, and sizes a node for the loss of another', async () => {
  expect(await measurePlanners({ links: 1e9, nodes: 4, shards: 4 })).toMatchObject({
    'all chunks, GB': expect.closeTo(52.1),
    'most replicas on a node': 4,
    'most pages on a node, GB': expect.closeTo(0.44),
    'required memory limit, GiB': expect.closeTo(0.6, 0),
  });
});
