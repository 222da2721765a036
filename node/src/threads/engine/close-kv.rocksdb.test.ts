// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readdirSync, rmSync, statSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { utf8 } from '@shortlink/common/bytes.ts';
import { pino } from 'pino';
import { expect, it, onTestFinished } from 'vitest';
import { RocksKvEngine } from '../../adapters/rocksdb/rocks-kv-engine.ts';
import { copyStoreFiles, newestLog } from '../../adapters/rocksdb/testing/store-copy.ts';
import { closeKv, logTornTails } from './open-kv.ts';

const columns = ['state', 'raft', 'meta'] as const;
const everything = { gte: utf8('a'), lt: utf8('z') };

async function start() {
  const root = mkdtempSync(join(tmpdir(), 'shortlink-close-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const lines: string[] = [];
  const logger = pino({}, { write: (line) => void lines.push(line) });
  const path = join(root, 'store');
  return { path, copy: join(root, 'copy'), lines, logger, kv: await filled(path) };
}

async function filled(path: string): Promise<RocksKvEngine> {
  const kv = await RocksKvEngine.open({ path });
  for (let i = 0; i < 100; i++) {
    const batch = kv.batch();
    for (const column of columns) batch.put(column, utf8(`key${i}`), utf8('value'));
    kv.write(batch, { sync: i === 99 });
  }
  return kv;
}

function halve(file: string): void {
  truncateSync(file, (statSync(file).size >> 1) | 1);
}

it.each([
  ['halved', (file: string) => truncateSync(file, statSync(file).size >> 1)],
  ['deleted', (file: string) => rmSync(file)],
])('a stopped node keeps every row if its write-ahead log is %s (M-I21)', async (_, damage) => {
  const { path, kv, logger, lines } = await start();
  await closeKv(kv, logger);
  const logs = readdirSync(path).filter((name) => name.endsWith('.log'));
  expect(logs).toHaveLength(1);
  for (const name of logs) damage(join(path, name));
  const reopened = await RocksKvEngine.open({ path });
  logTornTails(reopened, logger);
  expect(columns.map((column) => reopened.scan(column, everything, { limit: 1000 }).length)).toEqual([100, 100, 100]);
  expect(lines).toEqual([]);
  await reopened.close();
});

it('a node that has started again needs its log', async () => {
  const { path, copy, kv, logger } = await start();
  await closeKv(kv, logger);
  const restarted = await filled(path);
  copyStoreFiles(path, copy);
  await restarted.close();
  rmSync(newestLog(copy));
  await expect(RocksKvEngine.open({ path: copy })).rejects.toThrow('no write-ahead log');
});

it('logs a torn tail after a crash', async () => {
  const { path, copy, kv, logger, lines } = await start();
  copyStoreFiles(path, copy);
  await kv.close();
  halve(newestLog(copy));
  const recovered = await RocksKvEngine.open({ path: copy });
  logTornTails(recovered, logger);
  await recovered.close();
  expect(lines).toEqual([expect.stringMatching(/\.log.*discardedBytes.*incomplete end/)]);
});

it('logs a failed flush, and still stops', async () => {
  const { path, kv, logger, lines } = await start();
  rmSync(join(path, 'CURRENT'));
  await closeKv(kv, logger);
  expect(lines).toEqual([expect.stringMatching(/CURRENT.*cannot flush/)]);
});
