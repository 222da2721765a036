// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { createLink } from '../harness/links-api.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

test('check-stop allows a second node to stop only after the first has returned', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, set: ['shutdown.lameDuckMs=5s'] });
  const [first, second, last] = [cluster.node(0), cluster.node(1), cluster.node(2)];
  const check = async (...args: readonly string[]) => cli({ nodes: [last] }, 'check-stop', ...args);
  expect(await check(first.name, '--wait')).toMatchObject({ exitCode: 0, out: 'node0 can be stopped' });

  const stopping = first.terminate();
  await eventually('the shutdown to begin', async () => !(await first.isReady()));
  expect((await check(second.name)).exitCode).toBe(5);
  await stopping;
  expect(await check(second.name)).toMatchObject({
    exitCode: 5,
    err: expect.stringContaining('to have a quorum without node node1 (node0 '),
  });
  expect((await check(first.name)).exitCode).toBe(0);

  first.start();
  expect((await check(second.name, '--wait')).exitCode).toBe(0);
  await second.terminate();
  expect((await createLink(last, { url: 'https://example.com/' })).status).toBe(201);
});
