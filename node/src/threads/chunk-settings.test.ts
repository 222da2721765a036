// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { loadConfig } from '../config/load.ts';
import type { Config } from '../config/options.ts';
import { usualCheckpointAges } from '../core/backup/checkpoint-plan.ts';
import { chunkWorkSettings } from './chunk-settings.ts';

function configOf(...flags: readonly string[]): Config {
  const needed = ['--node.name=a', '--data.dir=/data', '--cluster.initialNodes=a=127.0.0.1:8083'];
  const loaded = loadConfig({ argv: [...needed, ...flags], env: {}, file: undefined });
  if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
  return loaded.config;
}

it.each([
  { seal: '10m', gc: '1h', within: '3h', every: '1m' },
  { seal: '10m', gc: '1h', within: '140m', every: '1d' },
  { seal: '1s', gc: '1s', within: '4s', every: '1m' },
  { seal: '1d', gc: '1s', within: '49h', every: '1d' },
])('checkpoints lose a deleted message within $within, with a pause of $every', ({ seal, gc, within, every }) => {
  const config = configOf(
    `--chunks.sealAfterMs=${seal}`,
    `--chunks.gcMinAgeMs=${gc}`,
    `--chunks.checkpointEveryMs=${every}`,
    `--streams.eraseWithinMs=${within}`,
  );
  const { checkpointAges, checkpointEveryMs, policy } = chunkWorkSettings(config);
  const { outlivedAfterMs, garbageMinAgeMs } = defined(checkpointAges, 'ages');
  const longestMs = policy.sealAfterMs + outlivedAfterMs + garbageMinAgeMs + 3 * checkpointEveryMs;
  expect(longestMs).toBeLessThanOrEqual(config.streams.eraseWithinMs);
});

it('without streams.eraseWithinMs the times of checkpoints are the usual ones', () => {
  expect(chunkWorkSettings(configOf('--chunks.checkpointEveryMs=1d', '--chunks.gcMinAgeMs=1s'))).toMatchObject({
    checkpointEveryMs: 24 * 60 * 60_000,
    checkpointAges: usualCheckpointAges,
  });
});
