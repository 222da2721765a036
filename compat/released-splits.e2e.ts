// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { freeBasePort } from '../e2e/harness/ports.ts';
import { shortlink } from '../e2e/harness/program.ts';
import { runProgram } from '../e2e/harness/run-program.ts';
import { adminToken } from './tools/admin-token.ts';
import { unpackFolder } from './tools/archive.ts';
import { raiseLevel } from './tools/levels.ts';
import { openVolumes } from './tools/open-volumes.ts';
import { askAll } from './tools/questions.ts';
import type { RecordedAnswers } from './tools/questions.ts';

it.each(['0.1', '0.2'])(
  'the two shards of a %s cluster merge and split, and still return the responses of that release',
  { timeout: 10 * 60_000 },
  async (release) => {
    const folder = join(import.meta.dirname, release, 'volumes');
    const recorded = JSON.parse(readFileSync(join(folder, 'answers.json'), 'utf8')) as RecordedAnswers;
    // The recorded view lists the shards.
    const answers = recorded.answers.filter(({ question }) => !('view' in question));
    const data = mkdtempSync(join(tmpdir(), 'shortlink-released-'));
    unpackFolder(join(folder, 'data.tar.zst'), data);
    const basePort = await freeBasePort(recorded.nodes);
    await using cluster = await openVolumes({ data, nodes: recorded.nodes, basePort }, recorded.clockMs);
    const shard = async (...args: readonly string[]) =>
      runProgram(['shard', ...args, '--wait', '--api', cluster.node(0).api, '--token', adminToken]);
    const expectAnswers = async (): Promise<void> => {
      const questions = answers.map(({ question }) => question);
      expect(await askAll({ nodes: cluster.nodes, program: shortlink }, questions)).toMatchObject(answers);
    };
    expect((await shard('split', '1')).err).toContain('require feature level 4');
    await raiseLevel(cluster.nodes);
    // The nodes were killed during a membership change, which must finish first.
    await expect.poll(async () => shard('merge', '1', '2'), { timeout: 120_000 }).toMatchObject({ exitCode: 0 });
    await expectAnswers();
    expect(await shard('split', '3', '--streams')).toMatchObject({ exitCode: 0 });
    expect(await shard('split', '5', '--at', 'n2', '--force')).toMatchObject({ exitCode: 0 });
    await expectAnswers();
  },
);
