// SPDX-License-Identifier: Apache-2.0
// Creates the test data of a release: make-data.ts VERSION DIRECTORY. See compat/README.md.
import { cpSync, globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeBasePort } from '../../e2e/harness/ports.ts';
import { packDirectory } from './archive.ts';
import { backupEnv, backupDirectory, restoreBackup } from './backup.ts';
import { formWithBackup, killWhileJoint, killWhileMerging } from './killed-cluster.ts';
import { openVolumes } from './open-volumes.ts';
import { runQueries } from './questions.ts';
import type { QueryResult, Query, SignInUrls } from './questions.ts';
import { admitsGuests } from './recorded-volumes.ts';
import { releasedTree } from './released-tree.ts';
import { commitOf, isReleased, levelOf } from './releases.ts';
import { readVolume } from './volume-facts.ts';
import type { ReplicaFacts } from './volume-facts.ts';
import { signInEnv } from './write-ownership.ts';

const attempts = 6;
const volumes = ['node0', 'node1', 'node2'];
/** Files to omit from a volume, because they are machine-specific or recreated at every start. */
const excludedFiles = ['log', 'pid', 'cache', 'store/LOG*', 'store/OPTIONS-*', 'store/LOCK'];

interface Recording {
  readonly queries: readonly Query[];
  /** The queries for the data in the backup. */
  readonly backedUp: readonly Query[];
  readonly signIn: SignInUrls;
}

const [version, out] = process.argv.slice(2);
if (!isReleased(version) || out === undefined)
  throw new Error('usage: make-data.ts VERSION DIRECTORY (VERSION must be listed in compat/releases.json)');
const commit = commitOf(version);
const tree = await releasedTree(commit);
if ('missing' in tree) throw new Error(tree.missing);
const { path: treePath } = tree;
const program = join(treePath, 'node', 'bin', 'shortlink');
// This is the last release that creates keys which name a person without belonging to one.
const founderTree = await releasedTree(commitOf('0.10.0'));
if ('missing' in founderTree) throw new Error(founderTree.missing);
const founder = join(founderTree.path, 'node', 'bin', 'shortlink');
const basePort = await freeBasePort(5);
const scratch = mkdtempSync(join(tmpdir(), 'shortlink-compat-'));

try {
  const formed = join(scratch, 'formed');
  const { queries: backedUp, signIn } = await formWithBackup(
    { program, data: formed, basePort },
    founder,
    levelOf(version),
  );
  const formedStates = (await factsOf(formed)).flat().flatMap(({ caughtIn }) => caughtIn);
  if (!formedStates.includes('folded')) throw new Error('the volumes contain no folded clicks');
  const merging = join(scratch, 'merging');
  const queries = await retryUntilStatesFound(merging, ['sealed', 'exported', 'retired', 'merging'], async () => {
    cpSync(formed, merging, { recursive: true });
    return killWhileMerging({ program, data: merging, basePort });
  });
  const joint = join(scratch, 'joint');
  const tokenQueries = await retryUntilStatesFound(
    joint,
    ['active', 'sealed', 'exported', 'retired', 'merging', 'joint', 'divided', 'unfolded'],
    async () => {
      cpSync(merging, joint, { recursive: true });
      return killWhileJoint({ program, data: joint, basePort });
    },
  );
  const backups = { method: 'GET', path: '/api/v1/admin/backups' };
  await keep(joint, out, { queries: [...queries, ...tokenQueries, ...backedUp, backups], backedUp, signIn });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

/**
 * Repeats `attempt` until the volumes contain every wanted state. The volumes must be read after each attempt, because
 * only they show whether the kill happened at the right moment.
 */
async function retryUntilStatesFound<T>(
  data: string,
  wanted: readonly string[],
  attempt: () => Promise<T>,
): Promise<T> {
  for (let i = 1; i <= attempts; i++) {
    const result = await attempt();
    const caught = new Set((await factsOf(data)).flat().flatMap(({ caughtIn }) => caughtIn));
    const missing = wanted.filter((state) => !caught.has(state));
    console.log(`attempt ${i}: states found: ${[...caught].join(', ')}; missing: ${missing.join(', ') || 'nothing'}`);
    if (missing.length === 0) return result;
    rmSync(data, { recursive: true });
  }
  throw new Error(`the volumes did not contain all wanted states after ${attempts} attempts`);
}

async function factsOf(data: string): Promise<readonly (readonly ReplicaFacts[])[]> {
  return Promise.all(volumes.map(async (name) => readVolume(treePath, join(data, name))));
}

async function keep(data: string, directory: string, { queries, backedUp, signIn }: Recording): Promise<void> {
  const caught = await factsOf(data);
  for (const volume of volumes) {
    for (const path of globSync(excludedFiles, { cwd: join(data, volume) }))
      rmSync(join(data, volume, path), { recursive: true });
  }
  mkdirSync(directory, { recursive: true });
  packDirectory(data, [...volumes, 'objects', backupDirectory], join(directory, 'data.tar.zst'));
  // Record the responses of the release itself.
  const clockMs = Date.now();
  const env = { ...signInEnv(data, signIn), ...admitsGuests };
  await using copy = await restoreBackup(data, clockMs, { program, env });
  const restored = await runQueries({ nodes: copy.nodes, program }, backedUp);
  await using cluster = await openVolumes(
    { data, nodes: volumes.length, basePort, program, env: { ...env, ...backupEnv(data) } },
    clockMs,
  );
  const responses = await runQueries({ nodes: cluster.nodes, program }, queries);
  const head = JSON.stringify({ commit, clockMs, nodes: volumes.length, signIn, caught }).slice(0, -1);
  // The queries use the keys. A stream position contains the stream's lineage, which is random in each restore.
  writeFileSync(
    join(directory, 'answers.json'),
    `${head},"answers":${listOf(responses, ['lastUsedAt'])},"restored":${listOf(restored, ['lastUsedAt', 'position'])}}\n`,
  );
}

/** Returns a JSON array with one element per line, and without the fields that are named in `omitted`. */
function listOf(responses: readonly QueryResult[], omitted: readonly string[]): string {
  const replacer = (name: string, value: unknown): unknown => (omitted.includes(name) ? undefined : value);
  return `[\n${responses.map((one) => JSON.stringify(one, replacer)).join(',\n')}\n]`;
}
