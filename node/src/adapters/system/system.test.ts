// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { describeClockContract, describeRandomContract } from '../../ports/testing/system-contracts.ts';
import { readFileIfPresent, removeFileDurably, writeFileAtomic } from './atomic-file.ts';
import { ownerAdvice, prepareDataDir, readPidFile, removePidFile, writePidFile } from './data-dir.ts';
import { diskSpace, freeBytes } from './disk-space.ts';
import { systemClock } from './system-clock.ts';
import { SystemRandom } from './system-random.ts';
import { systemTimers } from './system-timers.ts';

describeClockContract('systemClock', () => systemClock);
describeRandomContract('SystemRandom', () => new SystemRandom());

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-system-'));
});
afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

describe('free disk space', () => {
  it('is a number for an existing directory, and unknown otherwise', () => {
    expect(freeBytes(directory)).toBeGreaterThan(0);
    expect(freeBytes(join(directory, 'missing'))).toBeUndefined();
  });

  it('is less than the disk size', () => {
    const space = diskSpace(directory);
    expect(space?.sizeBytes).toBeGreaterThan(space?.freeBytes ?? Number.POSITIVE_INFINITY);
    expect(diskSpace(join(directory, 'missing'))).toBeUndefined();
  });
});

describe.skipIf(process.platform !== 'linux')('the priority of a thread', () => {
  it('can be lowered without affecting the main thread', async () => {
    const script = `
      const { readFileSync } = require('node:fs');
      import(${JSON.stringify(import.meta.resolve('./thread-priority.ts'))}).then(({ lowerThreadPriority }) => {
        lowerThreadPriority(7);
        const nice = (path) => readFileSync(path, 'utf8').split(') ')[1].split(' ')[16];
        require('node:worker_threads').parentPort.postMessage([nice('/proc/thread-self/stat'), nice('/proc/self/stat')]);
      });`;
    const worker = new Worker(script, { eval: true });
    const [received] = (await once(worker, 'message')) as [readonly [string, string]];
    await worker.terminate();
    const [own, main] = received.map(Number);
    expect(own).toBe(Math.min(19, (main ?? 0) + 7));
  });
});

describe('systemTimers', () => {
  it('a scheduled callback runs unless it is cancelled', async () => {
    const result: string[] = [];
    const cancel = systemTimers.after(0, () => result.push('cancelled'));
    cancel();
    await new Promise<void>((resolve) => {
      systemTimers.after(0, () => {
        result.push('kept');
        resolve();
      });
    });
    expect(result).toEqual(['kept']);
  });

  it('a timer with a very long delay does not fire immediately', async () => {
    let fired = false;
    const cancel = systemTimers.after(Number.MAX_SAFE_INTEGER, () => {
      fired = true;
    });
    await new Promise((resolve) => setTimeout(resolve, 5));
    expect(fired).toBe(false);
    cancel();
  });
});

describe('writeFileAtomic', () => {
  it('creates and replaces a file without leaving temporary files', () => {
    const path = join(directory, 'identity');
    expect(readFileIfPresent(path)).toBeUndefined();
    writeFileAtomic(path, utf8('one'));
    writeFileAtomic(path, utf8('two'));
    expect(fromUtf8(readFileIfPresent(path) ?? new Uint8Array(0))).toBe('two');
    expect(readdirSync(directory)).toEqual(['identity']);
  });

  it('overwrites the temporary file of a crashed writer', () => {
    writeFileSync(join(directory, '.identity.tmp'), 'half of something much longer');
    writeFileAtomic(join(directory, 'identity'), utf8('new'));
    expect(readFileSync(join(directory, 'identity'), 'utf8')).toBe('new');
    expect(readdirSync(directory)).toEqual(['identity']);
  });

  it('throws if the directory is missing', () => {
    expect(() => {
      writeFileAtomic(join(directory, 'no', 'identity'), utf8('x'));
    }).toThrow(/ENOENT/);
    removeFileDurably(join(directory, 'nothing'));
  });
});

describe('a data directory', () => {
  it('is created with its parent directories, and can safely be prepared again', () => {
    const path = join(directory, 'a', 'b');
    const paths = prepareDataDir(path);
    expect(prepareDataDir(path)).toEqual(paths);
    expect(paths.pidFile).toBe(join(path, 'pid'));
  });

  it('is rejected with troubleshooting advice if its path is unusable', () => {
    writeFileSync(join(directory, 'file'), '');
    expect(() => prepareDataDir(join(directory, 'file'))).toThrow(/cannot use data directory.*check the path/);
  });

  it('has a pid file that identifies the process that currently owns the directory', () => {
    const paths = prepareDataDir(directory);
    expect(readPidFile(paths)).toBeUndefined();
    expect(ownerAdvice(paths)).toMatch(/^another process is using/);
    writePidFile(paths, 4711);
    expect(ownerAdvice(paths)).toContain('pid 4711');
    writePidFile(paths, 4712);
    expect(readPidFile(paths)).toBe(4712);
    removePidFile(paths, 4711);
    expect(readPidFile(paths)).toBe(4712);
    removePidFile(paths, 4712);
    expect(readPidFile(paths)).toBeUndefined();
  });

  it('is treated as having no pid file if the file is damaged', () => {
    const paths = prepareDataDir(directory);
    for (const content of ['', 'x', '-1', '0', '12x', Buffer.from([0xff, 0xfe])]) {
      writeFileSync(paths.pidFile, content);
      expect(readPidFile(paths)).toBeUndefined();
    }
  });
});
