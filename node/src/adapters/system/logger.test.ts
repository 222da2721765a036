// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

test.skipIf(!existsSync('/dev/full'))(
  'drops log lines while the disk is full, and resumes logging when there is space again',
  () => {
    const directory = mkdtempSync(join(tmpdir(), 'logger-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const file = join(directory, 'log');
    // A newly opened file gets the lowest free descriptor, which here is standard output.
    const program = `
    import { closeSync, openSync } from 'node:fs';
    import { newLogger } from ${JSON.stringify(new URL('logger.ts', import.meta.url).href)};
    const logger = newLogger({ level: 'info', node: 'a', thread: 'main' });
    closeSync(1);
    openSync('/dev/full', 'w');
    logger.info({}, 'dropped');
    logger.fatal({}, 'dropped, too');
    closeSync(1);
    openSync(${JSON.stringify(file)}, 'w');
    logger.info({}, 'written');`;
    const result = spawnSync(process.execPath, ['--input-type=module', '--eval', program], { encoding: 'utf8' });
    expect(result).toMatchObject({ status: 0 });
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ msg: 'written' });
  },
);

test('writes the level as a number or as a name', () => {
  const program = `
    import { newLogger } from ${JSON.stringify(new URL('logger.ts', import.meta.url).href)};
    for (const levelFormat of ['number', 'name'])
      newLogger({ level: 'info', levelFormat, node: 'a', thread: 'main' }).warn({}, 'message');`;
  const { stdout } = spawnSync(process.execPath, ['--input-type=module', '--eval', program], { encoding: 'utf8' });
  expect(stdout.match(/(?<="level":)[^,]+/g)).toEqual(['40', '"warn"']);
});
