// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeChunkFiles } from '../../ports/testing/chunk-files-contract.ts';
import { BlockingDiskReader } from './blocking-disk-reader.ts';
import { DiskChunkFiles, DiskChunkReader } from './disk-chunk-files.ts';

describeChunkFiles('DiskChunkFiles', () => {
  const root = mkdtempSync(join(tmpdir(), 'chunk-files-'));
  const opened: DiskChunkFiles[] = [];
  const open = async (): Promise<DiskChunkFiles> => {
    const files = await DiskChunkFiles.open(join(root, 'chunks'));
    opened.push(files);
    return files;
  };
  return {
    open,
    crash: open,
    blocking: new BlockingDiskReader(join(root, 'chunks')),
    dispose: async () => {
      for (const files of opened) await files.close();
      rmSync(root, { recursive: true });
    },
  };
});

it('serves reads of more copies than it keeps open', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'chunk-reads-'));
  const names = Array.from({ length: 200 }, (_, i) => `copy-${i}`);
  for (const name of names) writeFileSync(join(directory, name), name);
  const reader = new DiskChunkReader(directory);
  const blocking = new BlockingDiskReader(directory);
  for (let round = 0; round < 5; round++) {
    const read = await Promise.all(names.map(async (name) => reader.read(name, 0, name.length)));
    expect(read.map((bytes) => bytes && Buffer.from(bytes).toString())).toEqual(names);
    expect(names.map((name) => blocking.read(name, 0, name.length)?.slice())).toEqual(read);
  }
  blocking.closeFiles();
  await reader.close();
  rmSync(directory, { recursive: true });
});
