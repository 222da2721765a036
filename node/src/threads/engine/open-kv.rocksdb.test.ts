// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, unlinkSync } from 'node:fs';
import { getPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { configWith } from '../testing/config.ts';
import { openKv } from './open-kv.ts';

let directory: string;
beforeEach(() => {
  // The directory name contains "lock", to check that unrelated failures are not mistaken for lock errors.
  directory = mkdtempSync(join(tmpdir(), 'shortlink-blockstore-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

it('reports "another process is using this data directory" only if the lock is held', async () => {
  const config = configWith({ 'data.dir': directory });
  const store = await openKv(config);
  await expect(openKv(config)).rejects.toThrow(/^another process is using this data directory; stop it/);
  await store.close();

  const lock = join(directory, 'store', 'LOCK');
  unlinkSync(lock);
  mkdirSync(lock);
  await expect(openKv(config)).rejects.toThrow(/LOCK: Is a directory; check that the volume is writable/);
});

it('nodes with the same options get memtables of different sizes, within the budget', async () => {
  const sizes = new Set<number>();
  for (const name of ['a', 'b', 'c']) {
    const config = configWith({ 'data.dir': join(directory, name) });
    await (await openKv(config)).close();
    const store = join(directory, name, 'store');
    const file = readdirSync(store).find((one) => one.startsWith('OPTIONS-')) ?? '';
    const bytes = 4 * Number(/ write_buffer_size=(\d+)/.exec(readFileSync(join(store, file), 'utf8'))?.[1]);
    expect(bytes).toBeLessThanOrEqual(config.rocksdb.memtableBytes);
    expect(bytes).toBeGreaterThan(0.69 * config.rocksdb.memtableBytes);
    sizes.add(bytes);
  }
  expect(sizes.size).toBeGreaterThan(1);
});

it.skipIf(process.platform !== 'linux')('lowers the CPU priority of compactions but not of flushes', async () => {
  await (await openKv(configWith({ 'data.dir': directory }))).close();
  const prioritiesOf = (name: string) =>
    readdirSync('/proc/self/task')
      .filter((thread) => readFileSync(`/proc/self/task/${thread}/comm`, 'utf8') === `${name}\n`)
      .map((thread) => getPriority(Number(thread)));
  expect(new Set(prioritiesOf('rocksdb:low'))).toEqual(new Set([Math.min(19, getPriority() + 8)]));
  expect(new Set(prioritiesOf('rocksdb:high'))).toEqual(new Set([getPriority()]));
});
