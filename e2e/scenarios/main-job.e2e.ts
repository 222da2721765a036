// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { runMainJob } from '../harness/main-job.ts';
import { TestCluster } from '../harness/test-cluster.ts';

it('a three-node cluster serves links, survives a leader crash, and reads links from a chunk', async () => {
  await using cluster = await TestCluster.start({ nodes: 3 });
  await expect(runMainJob(cluster)).resolves.toBeUndefined();
});
