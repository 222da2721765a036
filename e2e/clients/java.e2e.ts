// SPDX-License-Identifier: Apache-2.0
// Runs OpenAPI Generator's Java client against a node. Generating and compiling it is too slow for the integration tier.
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { hasMaven } from '../../tools/ci/client-tools.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { startReceiver } from '../harness/webhook-receiver.ts';
import { generateJava, run } from './testing/generated-clients.ts';

const token = 'admin-token-of-the-client-tests-0123456789';

test.skipIf(!hasMaven)('a generated Java client compiles, and reads every response', { timeout: 900_000 }, async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-java-'));
  const programs = await generateJava(directory.path);
  const tokenFile = join(directory.path, 'token');
  writeFileSync(tokenFile, token);
  const set = [`auth.adminTokenFile=${tokenFile}`, 'webhooks.allowedNetworks=127.0.0.1'];
  await using cluster = await TestCluster.start({ nodes: 1, set });
  using receiver = await startReceiver();
  const linesOf = async (name: string): Promise<readonly string[]> => {
    const command = programs(name);
    const env = { ...command.env, SHORTLINK_API: cluster.node(0).api, SHORTLINK_TOKEN: token, RECEIVER: receiver.url };
    return (await run({ ...command, env })).trim().split('\n');
  };

  // The edit does not name the tags, so they must stay.
  expect(await linesOf('Links')).toEqual(['Invoice 17 [due]']);
  expect(await linesOf('Checks')).toEqual([
    '201',
    '422',
    'https://example.com/100%?a={{ad.name}}&b=*|ID|*',
    '404',
    receiver.url,
    'viewer',
    '1',
    `archived ${2 ** 40}`,
  ]);
});
