// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { buildLibrary, whyNoFaults } from './build.ts';
import { Control } from './control.ts';
import { Disk } from './power-cut.ts';

const why = whyNoFaults();
if (why !== undefined) process.stderr.write(`skipping the tests of the fault library: ${why}\n`);

describe.skipIf(why !== undefined)('the fault library', () => {
  const built = mkdtempSync(join(tmpdir(), 'faults-library-'));
  let library = '';
  beforeAll(() => void (library = buildLibrary(built)));
  afterAll(() => rmSync(built, { recursive: true }));

  let root: string;
  let data: string;
  let disk: Disk;
  let control: Control;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'faults-'));
    data = join(root, 'data');
    mkdirSync(data);
    writeFileSync(join(data, 'old'), 'old');
    mkdirSync(join(root, 'faults'));
    disk = new Disk(data, join(root, 'faults'));
    control = new Control(join(root, 'faults', 'control'));
  });
  afterEach(() => {
    control[Symbol.dispose]();
    rmSync(root, { recursive: true });
  });

  /** Runs statements in the data directory, and returns their output. They may use `fs` and `sync(path)`. */
  function run(statements: string): string {
    const prelude = `const fs = require('node:fs');
      const sync = (path) => { const file = fs.openSync(path, 'r'); fs.fsyncSync(file); fs.closeSync(file); };`;
    const env = { ...process.env, LD_PRELOAD: library, FAULTS_FOLDER: join(root, 'faults'), FAULTS_DISK: data };
    const ran = spawnSync(process.execPath, ['--eval', prelude + statements], { cwd: data, env, encoding: 'utf8' });
    return ran.stdout + ran.stderr;
  }

  const all = (): number => 0;

  it('a power cut discards only the bytes that were not synced', () => {
    run(
      `fs.writeFileSync('a', 'synced'); sync('a'); sync('.'); fs.appendFileSync('a', 'lost'); fs.appendFileSync('old', 'lost')`,
    );
    expect(readFileSync(join(data, 'a'), 'utf8')).toBe('syncedlost');
    expect(disk.cutPower(all)).toEqual({ names: 0, bytes: 8 });
    expect(readFileSync(join(data, 'a'), 'utf8')).toBe('synced');
    expect(readFileSync(join(data, 'old'), 'utf8')).toBe('old');
  });

  it('if the parent directory was not synced, a power cut undoes file creations, renames and removals', () => {
    run(`fs.writeFileSync('kept', 'kept'); sync('kept'); fs.mkdirSync('folder'); sync('.');
      fs.writeFileSync('folder/new', 'new'); sync('folder/new');
      fs.writeFileSync('temporary', 'newer'); sync('temporary'); fs.renameSync('temporary', 'old'); fs.unlinkSync('kept');`);
    expect(readdirSync(data).toSorted()).toEqual(['folder', 'old']);
    expect(disk.cutPower(all).names).toBe(4);
    expect(readdirSync(data).toSorted()).toEqual(['folder', 'kept', 'old']);
    expect(readdirSync(join(data, 'folder'))).toEqual([]);
    expect(readFileSync(join(data, 'old'), 'utf8')).toBe('old');
    expect(readFileSync(join(data, 'kept'), 'utf8')).toBe('kept');
  });

  it('a renamed file survives a power cut if its contents and its directory were synced', () => {
    run(`fs.writeFileSync('temporary', 'newer'); sync('temporary'); fs.renameSync('temporary', 'old'); sync('.');`);
    expect(disk.cutPower(all)).toEqual({ names: 0, bytes: 0 });
    expect(readFileSync(join(data, 'old'), 'utf8')).toBe('newer');
    expect(readdirSync(join(root, 'faults', 'kept'))).toEqual([]);
    run(`fs.appendFileSync('old', 'lost')`);
    expect(disk.cutPower(all)).toEqual({ names: 0, bytes: 4 });
  });

  it('a power cut does not restore the files of a removed directory', () => {
    run(`fs.mkdirSync('folder'); fs.writeFileSync('folder/a', 'a'); sync('folder'); sync('.');
      fs.unlinkSync('folder/a'); fs.rmdirSync('folder');`);
    disk.cutPower(all);
    expect(readdirSync(data)).toEqual(['old']);
  });

  it('cutPower throws if a file was overwritten without an fsync, because the result cannot be simulated', () => {
    run(`const file = fs.openSync('old', 'r+'); fs.writeSync(file, 'x', 0)`);
    expect(() => disk.cutPower(all)).toThrow(/written over/);
  });

  it('operations on files that match the pattern fail with I/O errors until the fault is healed', () => {
    control.failFiles({ files: '*.log', operations: ['write'], error: 'ENOSPC' });
    expect(run(`fs.writeFileSync('a.txt', 'fine'); fs.writeFileSync('1.log', 'x')`)).toMatch(/ENOSPC/);
    expect(control.hits).toBeGreaterThan(0);
    expect(existsSync(join(data, 'a.txt'))).toBe(true);
    control.failFiles({ files: 'a.*', operations: ['sync'], error: 'EIO' });
    expect(run(`fs.appendFileSync('a.txt', 'fine'); sync('a.txt')`)).toMatch(/EIO/);
    control.healFiles();
    expect(run(`fs.writeFileSync('1.log', 'x'); sync('a.txt')`)).toBe('');
  });

  it('if the disk acknowledges an fsync without performing it, a power cut discards the written bytes', () => {
    control.failFiles({ files: 'a', operations: ['sync'], error: 'none' });
    expect(run(`fs.writeFileSync('a', 'lost'); sync('a'); sync('.')`)).toBe('');
    expect(disk.cutPower(all)).toEqual({ names: 0, bytes: 4 });
  });

  it('a clock shift changes the wall clock but not the monotonic clock', () => {
    control.shiftClock(-3_600_000);
    const [wall = 0, monotonic = 0] = run(`console.log(Date.now(), process.hrtime.bigint() / 1000000n + '')`)
      .split(' ')
      .map(Number);
    expect(Math.abs(Date.now() - 3_600_000 - wall)).toBeLessThan(60_000);
    expect(Math.abs(Number(process.hrtime.bigint() / 1_000_000n) - monotonic)).toBeLessThan(60_000);
  });

  it("a route redirects the process's connections to another port", async () => {
    const server = createServer((socket) => socket.end('the other one'));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    control.route([{ from: 1, to: port }]);
    const env = { ...process.env, LD_PRELOAD: library, FAULTS_FOLDER: join(root, 'faults'), FAULTS_DISK: data };
    const script = `require('node:net').connect(1, '127.0.0.1').pipe(process.stdout)`;
    const { execFile } = await import('node:child_process');
    const out = await new Promise((resolve) => {
      execFile(process.execPath, ['--eval', script], { env }, (_, text) => resolve(text));
    });
    expect(out).toBe('the other one');
    server.close();
  });
});
