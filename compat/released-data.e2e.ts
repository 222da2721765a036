// SPDX-License-Identifier: Apache-2.0
import { globSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { freeBasePort } from '../e2e/harness/ports.ts';
import { shortlink } from '../e2e/harness/program.ts';
import type { TestCluster } from '../e2e/harness/test-cluster.ts';
import { unpackFolder } from './tools/archive.ts';
import { haveNewestLevel, raiseLevel } from './tools/levels.ts';
import { openVolumes } from './tools/open-volumes.ts';
import { askAll } from './tools/questions.ts';
import type { RecordedAnswers } from './tools/questions.ts';

/** A limit, not a measurement: other work may share the machine. */
const testTimeoutMs = 10 * 60_000;

const releases = globSync('*/volumes/answers.json', { cwd: import.meta.dirname })
  .map((path) => dirname(dirname(path)))
  .toSorted();

it('every release has recorded volumes', () => {
  expect(releases).toEqual(['0.1', '0.2']);
});

it.each(releases)(
  'nodes on the volumes of %s return the responses of that release, also at the newest feature level',
  async (release) => {
    const folder = join(import.meta.dirname, release, 'volumes');
    const released = JSON.parse(readFileSync(join(folder, 'answers.json'), 'utf8')) as RecordedAnswers;
    const data = mkdtempSync(join(tmpdir(), 'shortlink-released-'));
    const basePort = await freeBasePort(released.nodes);
    const startedAtMs = Date.now();
    const start = async (): Promise<TestCluster> => {
      const clockMs = released.clockMs + Date.now() - startedAtMs;
      return openVolumes({ data, nodes: released.nodes, basePort }, clockMs);
    };
    const expectAnswers = async ({ nodes }: TestCluster): Promise<void> => {
      const questions = released.answers.map(({ question }) => question);
      // New fields may come, at any depth.
      expect(await askAll({ nodes, program: shortlink }, questions)).toMatchObject(released.answers);
    };
    unpackFolder(join(folder, 'data.tar.zst'), data);
    await using upgraded = await start();
    await expectAnswers(upgraded);
    await raiseLevel(upgraded.nodes);
    await upgraded.kill();
    await using restarted = await start();
    await expectAnswers(restarted);
    await haveNewestLevel(restarted.nodes);
  },
  testTimeoutMs,
);
