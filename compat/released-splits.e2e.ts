// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { freeBasePort } from '../e2e/harness/ports.ts';
import { shortlink } from '../e2e/harness/program.ts';
import { runProgram } from '../e2e/harness/run-program.ts';
import { adminToken } from './tools/admin-token.ts';
import { clusterOf } from './tools/leaders.ts';
import { raiseLevel } from './tools/levels.ts';
import { openVolumes } from './tools/open-volumes.ts';
import { runQueries } from './tools/questions.ts';
import type { QueryResult } from './tools/questions.ts';
import { defaultChunkRate, unpackVolumes } from './tools/recorded-volumes.ts';
import { releasedVersions } from './tools/releases.ts';

/** A link that was recorded between its expiry and its collection gets a new revision when it is collected. */
function withoutPendingExpiry({ question, answer }: QueryResult): QueryResult {
  const omitRevision = (_: string, value: { action?: string; revision?: number; link?: { revision: number } } | null) =>
    value?.action === 'expired' && value.revision === value.link?.revision ? { ...value, revision: undefined } : value;
  return { question, answer: JSON.parse(JSON.stringify(answer, omitRevision)) };
}

it.each(releasedVersions)(
  'a cluster with the data of release %s returns the recorded responses after its shards are merged and split',
  { timeout: 10 * 60_000 },
  async (version) => {
    const { data, nodes, env, clockMs, answers: all } = unpackVolumes(version);
    // Skip the recorded cluster view, because it lists the original shards.
    const answers = all.filter(({ question }) => !('view' in question)).map(withoutPendingExpiry);
    await using cluster = await openVolumes(
      { data, nodes, env: { ...env, ...defaultChunkRate }, basePort: await freeBasePort(nodes) },
      clockMs,
    );
    const shard = async (...args: readonly string[]) =>
      runProgram(['shard', ...args, '--wait', '--api', cluster.node(0).api, '--token', adminToken]);
    const shardIds = async (): Promise<string[]> =>
      (await clusterOf(cluster.node(0))).shards.map(({ id }) => String(id));
    const expectResponses = async (): Promise<void> => {
      const questions = answers.map(({ question }) => question);
      expect(await runQueries({ nodes: cluster.nodes, program: shortlink }, questions)).toMatchObject(answers);
    };
    await raiseLevel(cluster.nodes);
    const ids = await shardIds();
    // The volumes were recorded during a membership change, so retry the merge until that change has finished.
    await expect
      .poll(async () => shard('merge', ...ids.slice(0, 2)), { timeout: 120_000 })
      .toMatchObject({ exitCode: 0 });
    await expectResponses();
    // New shards get consecutive IDs, so the upper half of the first split has the ID `merged + 2`.
    const merged = Math.max(...ids.map(Number)) + 1;
    expect(await shard('split', String(merged), '--streams')).toMatchObject({ exitCode: 0 });
    expect(await shard('split', String(merged + 2), '--at', 'n2', '--force')).toMatchObject({ exitCode: 0 });
    await expectResponses();
  },
);
