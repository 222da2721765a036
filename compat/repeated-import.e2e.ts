// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect } from '@shortlink/client';
import { expect, it } from 'vitest';
import { cli } from '../e2e/harness/command-line.ts';
import { shortlink } from '../e2e/harness/program.ts';
import { TestCluster } from '../e2e/harness/test-cluster.ts';
import { releasedBuild } from './testing/released-build.ts';
import { raiseLevel } from './tools/levels.ts';

const sheet = `url,owner,max_visits,guest
https://example.com/menu,sales,,
https://example.com/ticket,,1,ann@example.com
https://example.com/ticket,,1,bob@example.com
`;

/** Before 0.7, an import gave both guests the same one-time link. */
const shared = { first: '2 created, 1 exists', upgraded: '1 created, 2 exists' };
const separate = { first: '3 created', upgraded: '0 created, 3 exists' };

it.for([
  ['0.5.0', shared],
  ['0.6.0', shared],
  ['0.7.0', separate],
  ['0.8.0', separate],
  ['0.9.0', separate],
  ['0.10.0', separate],
  ['0.11.0', separate],
] as const)(
  'a repeated import finds the links of release %s, and gives each guest a one-time link',
  { timeout: 20 * 60_000, tags: ['slow'] },
  async ([version, summaries], { skip }) => {
    const { program } = await releasedBuild(version, skip);
    await using cluster = await TestCluster.start({ nodes: 1, shards: 1, program });
    const node = cluster.node(0);
    await connect({ nodes: [node.api], timeoutMs: 60_000 }).api.setTeam({ name: 'sales', body: {} });
    const file = join(cluster.data, 'links.csv');
    writeFileSync(file, sheet);
    const { stdout } = await promisify(execFile)(program, ['import', file, '--api', node.api]);
    expect(stdout).toContain(summaries.first);

    await node.terminate();
    node.program = shortlink;
    node.start();
    await cluster.ready();
    expect((await cli(cluster, 'import', file)).out).toContain(summaries.upgraded);
    await raiseLevel(cluster.nodes);
    expect((await cli(cluster, 'import', file)).out).toContain('0 created, 3 exists');
  },
);
