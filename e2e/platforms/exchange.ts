// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from '../kubernetes/providers/kubectl/run.ts';

/** The command that runs a script with Node.js and a particular binding. */
type Runtime = readonly [string, ...string[]];

const script = 'node/src/adapters/rocksdb/testing/exchange-writer.ts';

/**
 * Checks that the `other` runtime and this checkout can read each other's compressed databases.
 * @throws Error if either side fails to write or read a database.
 */
export async function exchangeDatabases(other: Runtime): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-exchange-'));
  const call = async ([program, ...args]: Runtime, action: string, name: string): Promise<string> =>
    run(program, [...args, script, action, join(directory, name)], { limitMs: 600_000 });
  try {
    await call([process.execPath], 'write', 'ours');
    await call(other, 'check', 'ours');
    await call(other, 'write', 'theirs');
    await call([process.execPath], 'check', 'theirs');
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/**
 * Returns Node.js flags that load the binding from `directory`/prebuilds. The flags set an environment variable from
 * JavaScript, because shells drop variables whose names contain `@` or `/`.
 */
export function bindingFlags(directory: string): string[] {
  const code = `process.env['@NXTEDITION/ROCKSDB_PREBUILD'] = ${JSON.stringify(directory)}`;
  return ['--import', `data:text/javascript,${encodeURIComponent(code)}`];
}
