// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { expect, it } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { KeysApi } from '../harness/keys-api.ts';
import { shortlink } from '../harness/program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

/** A line of `shortlink watch --json`. */
interface WatchLine {
  readonly event: string;
  readonly id?: string;
  readonly deleted?: boolean;
  readonly value?: string | { readonly url: string };
}

it('shortlink watch misses no change to links or keys when its node crashes', { timeout: 300_000 }, async () => {
  await using cluster = await TestCluster.start({ nodes: 3, shards: 4 });
  const [dying, ...others] = cluster.nodes;
  if (dying === undefined) throw new Error('the cluster has no nodes');
  const surviving = { nodes: others };
  expect(await cli(cluster, 'link', 'create', 'https://example.com/1', '--code', 'spring')).toMatchObject({
    exitCode: 0,
  });
  expect(await cli(cluster, 'set', 'colour', 'blue')).toMatchObject({ exitCode: 0 });

  const grpc = cluster.nodes.map((node) => node.grpc).join(',');
  const args = ['watch', 'spring', '--key', 'colour', '--prefix', 'n/', '--json', '--grpc', grpc];
  const watch = spawn(shortlink, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  const exit = once(watch, 'exit');
  const events: WatchLine[] = [];
  const stderrLines: string[] = [];
  createInterface({ input: watch.stdout }).on('line', (line) => events.push(JSON.parse(line) as WatchLine));
  createInterface({ input: watch.stderr }).on('line', (line) => stderrLines.push(line));
  const lastOf = (id: string): WatchLine | undefined => events.findLast((one) => one.id === id);
  await eventually('the first bookmark', () => events.at(-1)?.event === 'mark');
  expect(lastOf('spring')?.value).toMatchObject({ url: 'https://example.com/1' });
  expect(lastOf('colour')?.value).toBe('blue');

  // Writes continue before, during and after the crash. Each key is written only once.
  using keys = new KeysApi(others[0]?.grpc ?? '');
  const written: string[] = [];
  let isWriting = true;
  const writing = (async (): Promise<void> => {
    for (let i = 0; isWriting; i++) {
      const result = await keys.call({ f: 'put', key: `n/${i}`, value: `${i}` }, `put ${i}`);
      if (result !== 'unknown') written.push(`n/${i}`);
    }
  })();
  await eventually('keys to be reported', () => events.some(({ id }) => id === 'n/20'));
  await dying.kill();
  expect(await cli(surviving, 'link', 'update', 'spring', '--url', 'https://example.com/2')).toMatchObject({
    exitCode: 0,
  });
  expect(await cli(surviving, 'delete', 'colour')).toMatchObject({ exitCode: 0 });
  const atLeast = written.length + 50;
  await eventually('writes to resume', () => written.length > atLeast, 60_000);
  isWriting = false;
  await writing;

  await eventually('the last key to be reported', () => lastOf(written.at(-1) ?? '') !== undefined, 60_000);
  await eventually('the updated link', () => JSON.stringify(lastOf('spring')).includes('example.com/2'));
  await eventually('the deletion of the key', () => lastOf('colour')?.deleted === true);
  await eventually('a bookmark', () => events.at(-1)?.event === 'mark');
  const ids = new Set(events.map(({ id }) => id));
  expect(written.filter((id) => !ids.has(id))).toEqual([]);
  expect(events.filter(({ event }) => event === 'reset')).toEqual([]);
  expect(stderrLines[0]).toContain(dying.grpc);

  watch.kill('SIGINT');
  expect(await exit).toEqual([0, null]);
});
