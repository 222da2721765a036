// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { loadConfig } from '../../config/load.ts';
import type { Config } from '../../config/options.ts';
import { defaultCheckpointAges } from '../../core/backup/checkpoint-plan.ts';
import { chunkWorkSettings } from './chunk-settings.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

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
])(
  'deleted messages are erased from checkpoints within $within if checkpoints are taken every $every',
  ({ seal, gc, within, every }) => {
    const config = configOf(
      `--chunks.sealAfterMs=${seal}`,
      `--chunks.gcMinAgeMs=${gc}`,
      `--chunks.checkpointEveryMs=${every}`,
      `--streams.eraseWithinMs=${within}`,
    );
    const { checkpointAges, checkpointEveryMs, policy } = chunkWorkSettings(config);
    const { rewriteAfterMs, garbageMinAgeMs } = defined(checkpointAges, 'ages');
    const longestMs = policy.sealAfterMs + rewriteAfterMs + garbageMinAgeMs + 3 * checkpointEveryMs;
    expect(longestMs).toBeLessThanOrEqual(config.streams.eraseWithinMs);
  },
);

it.each([
  { flags: [], windowMs: 7 * dayMs, withinMs: 30 * dayMs },
  { flags: ['--streams.eraseWithinMs=10d'], windowMs: 5 * dayMs - 25 * hourMs, withinMs: 10 * dayMs },
  { flags: ['--streams.eraseWithinMs=50h'], windowMs: 0, withinMs: 50 * hourMs },
  { flags: ['--backup.windowMs=30d'], windowMs: 30 * dayMs, withinMs: 60 * dayMs + 50 * hourMs },
])(
  'with $flags, the backup retention window is short enough to meet the erasure deadline',
  ({ flags, windowMs, withinMs }) => {
    const config = configOf(...flags);
    expect([config.backup.windowMs, config.streams.eraseWithinMs]).toEqual([windowMs, withinMs]);
    const { window, checkpointAges, checkpointEveryMs, erasures, policy } = chunkWorkSettings(config);
    const { lengthMs, graceMs, sweepEveryMs } = defined(window, 'window');
    const inChunksMs = erasures.rewriteAfterMs + 2 * erasures.searchEveryMs;
    const inPartsMs = defined(checkpointAges, 'ages').rewriteAfterMs + 3 * checkpointEveryMs;
    expect(policy.sealAfterMs + Math.max(inChunksMs, inPartsMs) + lengthMs + graceMs + sweepEveryMs).toBeLessThan(
      withinMs,
    );
  },
);

it('rejects a retention window that conflicts with the erasure deadline', () => {
  expect(() => configOf('--backup.windowMs=7d', '--streams.eraseWithinMs=10d')).toThrow(/and backup\.windowMs/);
});

it('uses the default checkpoint ages if streams.eraseWithinMs is not set', () => {
  expect(chunkWorkSettings(configOf('--chunks.checkpointEveryMs=1d', '--chunks.gcMinAgeMs=1s'))).toMatchObject({
    checkpointEveryMs: 24 * 60 * 60_000,
    checkpointAges: defaultCheckpointAges,
  });
});
