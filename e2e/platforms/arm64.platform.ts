// SPDX-License-Identifier: Apache-2.0
// Builds the node image for arm64, and runs the image under emulation on an x64 machine. The build compiles RocksDB.
import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { visit } from '../harness/links-api.ts';
import { runMainJob } from '../harness/main-job.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { run, runWithOutput } from '../kubernetes/providers/kubectl/run.ts';
import { emulateImage } from './emulation.ts';
import { bindingFlags, exchangeDatabases } from './exchange.ts';

const directory = mkdtempSync(join(tmpdir(), 'shortlink-arm64-'));
const image = join(directory, 'image');
let arm64: Awaited<ReturnType<typeof emulateImage>>;

beforeAll(async () => {
  const build = ['build', '--platform=linux/arm64', '--target=node', `--output=${image}`, '.'];
  await runWithOutput('docker', build, { limitMs: 2 * 3_600_000, env: { DOCKER_BUILDKIT: '1' } });
  arm64 = await emulateImage(image, join(directory, 'bin'));
});
afterAll(() => rmSync(directory, { recursive: true }));

test('arm64 and x64 read each other’s compressed databases', async () => {
  expect(await run(arm64.node, ['--print', 'process.arch'])).toBe('arm64\n');
  const prebuilds = defined(globSync('opt/**/prebuilds', { cwd: image })[0], 'the prebuilds directory in the image');
  await expect(exchangeDatabases([arm64.node, ...bindingFlags(join(image, prebuilds, '..'))])).resolves.toBeUndefined();
});

test('a cluster of three arm64 nodes serves links, survives the loss of its leader, and reads from a chunk', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, program: arm64.shortlink, startTimeoutMs: 900_000 });
  await expect(runMainJob(cluster)).resolves.toBeUndefined();
});

test('a volume remains readable when moved between x64 and arm64 after crashes', async () => {
  await using x64 = await TestCluster.start({ nodes: 1 });
  const node = x64.node(0);
  const codes: string[] = [];
  const write = async (prefix: string): Promise<void> => {
    for (const code of [`${prefix}-chunk`, `${prefix}-log`]) {
      const created = await cli(x64, 'link', 'create', `https://example.com/${code}`, '--code', code);
      expect(created).toMatchObject({ exitCode: 0 });
      codes.push(code);
      if (code.endsWith('chunk'))
        expect(await cli(x64, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0 });
    }
  };
  const restartAndRead = async (program: string): Promise<void> => {
    await node.kill();
    node.program = program;
    node.start();
    await x64.ready([node], 900_000);
    for (const code of codes)
      expect(await visit(node, code)).toEqual({ status: 302, location: `https://example.com/${code}` });
  };

  const native = node.program;
  await write('x64');
  await restartAndRead(arm64.shortlink);
  await write('arm64');
  await restartAndRead(native);
});
