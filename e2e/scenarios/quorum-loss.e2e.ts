// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { createLink, follow } from '../harness/links-api.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually, staysTrueFor } from '../harness/wait.ts';

const url = 'https://example.com/';

/**
 * Probes readiness on every port, first without and then with `allow=stale`. Returns the distinct pairs of status
 * codes, such as `503,200`.
 */
async function readiness({ ops, redirect, api, live }: TestNode): Promise<string> {
  const statuses = new Set<string>();
  for (const probe of [...[redirect, api, live].map((port) => `${port}/~ready`), `${ops}/readyz`]) {
    const responses = await Promise.all(['', '?allow=stale'].map(async (query) => fetch(`${probe}${query}`)));
    statuses.add(responses.map(({ status }) => status).join());
  }
  return [...statuses].join(' ');
}

it('if two of three nodes are frozen or killed, the remaining node still serves redirects for known links', async ({
  annotate,
}) => {
  await using cluster = await TestCluster.start({ nodes: 3 });
  expect((await createLink(cluster.node(0), { url, code: 'known' })).status).toBe(201);
  expect(await cli(cluster, 'domain', 'add', 'brand.example')).toMatchObject({ exitCode: 0 });
  const untilLeased = async (node: TestNode) =>
    eventually('a read lease', async () =>
      /^shortlink_node_read_lease\S* 1$/m.test(await (await fetch(`${node.ops}/metrics`)).text()),
    );

  const loseQuorum = async (survivor: TestNode, signal: NodeJS.Signals): Promise<void> => {
    await untilLeased(survivor);
    for (const node of cluster.nodes) if (node !== survivor) node.signal(signal);
    const statuses = new Set<number>();
    let longestMs = 0;
    const visit = async (code: string) => {
      const startMs = performance.now();
      const response = await follow(survivor, code);
      longestMs = Math.max(longestMs, performance.now() - startMs);
      return response;
    };
    const isStale = async (): Promise<boolean> => {
      const response = await visit('known');
      statuses.add(response.status);
      return response.isStale;
    };
    // No read lease covers an unknown code, so this lookup has to wait. It must not block the lookups of known codes.
    const [unknown] = await Promise.all([visit('unknown'), eventually('a stale redirect', isStale)]);
    await staysTrueFor(2000, 'redirects are stale', isStale);
    expect([unknown.status, ...statuses]).toEqual([503, 302]);
    await eventually(
      'the node to be ready only for stale redirects',
      async () => (await readiness(survivor)) === '503,200',
    );
    await annotate(`${signal}: the longest wait was ${Math.round(longestMs)} ms`);
  };

  await loseQuorum(await cluster.leader(), 'SIGSTOP');
  for (const node of cluster.nodes) node.signal('SIGCONT');
  await cluster.ready();
  const follower = cluster.node(((await cluster.leader()).index + 1) % 3);
  await eventually('a redirect that is not stale', async () => !(await follow(follower, 'known')).isStale);
  await loseQuorum(follower, 'SIGKILL');

  await follower.kill();
  follower.start();
  await eventually(
    'the restarted node to be ready for stale redirects',
    async () => (await readiness(follower).catch(String)) === '503,200',
    60_000,
  );
  expect(await follow(follower, 'known).')).toEqual({ status: 302, location: url, isStale: true });
  const domainz = async (host: string) => (await fetch(`${follower.ops}/domainz?domain=${host}`)).status;
  expect([await domainz('brand.example'), await domainz('other.example')]).toEqual([200, 404]);
});
