// SPDX-License-Identifier: Apache-2.0
import { expect, it, vi } from 'vitest';
import { diskSpaceLog } from './disk-space-log.ts';

it('logs each crossing of a limit once, and does not treat a failed measurement as a recovery', () => {
  const log = vi.fn<() => void>();
  const sample = diskSpaceLog({ data: { minFreeBytes: 10 }, streams: { minFreeBytes: 20 } }, { log });
  for (const freeBytes of [50, 19, 18, 9, undefined, 8, 30, 40])
    sample(freeBytes === undefined ? undefined : { freeBytes, sizeBytes: 100 });
  expect(log.mock.calls).toMatchObject([
    ['warn', expect.stringContaining('streams.minFreeBytes'), { freeBytes: 19 }],
    ['warn', expect.stringContaining('data.minFreeBytes'), { freeBytes: 9 }],
    ['info', 'free disk space is sufficient again', { freeBytes: 30 }],
  ]);
});
