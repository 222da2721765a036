// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { execFileSync } from 'node:child_process';
import {
  closeSync,
  openSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { utf8 } from '@shortlink/common/bytes.ts';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { describeObjectStoreContract } from '../../ports/testing/object-store-contract.ts';
import { fromFileError } from './file-errors.ts';
import { FileObjectStore } from './file-store.ts';
import { openObjectStore } from './open-object-store.ts';

let directory: string;
let store: FileObjectStore;
const call = { timeoutMs: 30_000 };
const get = { ...call, maxBytes: 1000 };

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'file-store-'));
  store = await FileObjectStore.open(join(directory, 'deep', 'objects'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const root = (): string => join(directory, 'deep', 'objects');
const uploads = (): string[] => readdirSync(join(root(), '.uploads'));

describeObjectStoreContract('FileObjectStore', async () => {
  const path = mkdtempSync(join(tmpdir(), 'file-store-'));
  const open = async (): Promise<FileObjectStore> => FileObjectStore.open(join(path, 'objects'));
  const stores = { store: await open(), other: await open() };
  const dispose = async (): Promise<void> => {
    await Promise.all([stores.store.close(), stores.other.close()]);
    rmSync(path, { recursive: true });
  };
  return { ...stores, dispose };
});

describe("the file store's directory", () => {
  it("holds exactly one file per object, under the object's name", async () => {
    await store.put('a/b', utf8('x'), call);
    expect(await store.put('a/b', utf8('y'), call)).toBe('exists');
    const upload = await store.startUpload('a/c', { ...call, partBytes: 10 });
    await upload.writePart(1, utf8('z'), call);
    await upload.complete(call);
    expect(readdirSync(root(), { recursive: true }).toSorted()).toEqual(['.uploads', 'a', 'a/b', 'a/c']);
    await store.delete('a/b', call);
    await store.delete('a/c', call);
    expect(readdirSync(root())).toEqual(['.uploads']);
  });

  it("cannot hold an object whose path is a parent or child of an existing object's path", async () => {
    await store.put('a/b', utf8('x'), call);
    for (const name of ['a', 'a/b/c']) {
      await expect(store.put(name, utf8('y'), call)).rejects.toMatchObject({ kind: 'invalid' });
    }
    await store.delete('a', call);
    await store.delete('a/b/c', call);
    expect((await store.list({ prefix: '', limit: 9 }, call)).objects).toMatchObject([{ name: 'a/b', size: 1 }]);
    expect(uploads()).toEqual([]);
  });

  it('cannot be escaped through symlinks or relative paths', async () => {
    writeFileSync(join(directory, 'secret'), 'secret');
    symlinkSync(join(directory, 'secret'), join(root(), 'link'));
    await expect(store.get('link', get)).rejects.toMatchObject({ kind: 'unavailable' });
    expect((await store.list({ prefix: '', limit: 9 }, call)).objects).toEqual([]);
    await expect(store.get('../../secret', get)).rejects.toMatchObject({ kind: 'invalid' });
  });

  it('causes calls to fail as unavailable if it is missing', async () => {
    await store.put('a', utf8('x'), call);
    renameSync(root(), join(directory, 'elsewhere'));
    const unavailable = { kind: 'unavailable' };
    await expect(store.get('a', get)).rejects.toMatchObject(unavailable);
    await expect(store.head('a', call)).rejects.toMatchObject(unavailable);
    await expect(store.list({ prefix: '', limit: 1 }, call)).rejects.toMatchObject(unavailable);
    await expect(store.put('b', utf8('x'), call)).rejects.toMatchObject(unavailable);
    expect(existsSync(root())).toBe(false);
  });

  it('is not created by a reader, which may take a missing one for empty', async () => {
    const path = join(directory, 'absent');
    const defaults = { endpoint: '', region: '', pathStyle: 'auto', credentialsFile: '' } as const;
    const reader = await openObjectStore({ ...defaults, url: `file://${path}`, isReader: true, mayBeAbsent: true });
    expect(await reader.get('a', get)).toBeUndefined();
    expect(existsSync(path)).toBe(false);
  });

  it('is reported as unavailable if an empty mount point replaces it', async () => {
    await store.put('a/b', utf8('x'), call);
    renameSync(root(), join(directory, 'elsewhere'));
    mkdirSync(root());
    for (const prefix of ['', 'a/'])
      await expect(store.list({ prefix, limit: 9 }, call)).rejects.toMatchObject({ kind: 'unavailable' });
    await expect(store.get('a/b', get)).rejects.toThrow('lacks .uploads');
    await expect(store.put('c', utf8('x'), call)).rejects.toThrow(`create ${join(root(), '.uploads')}`);
    mkdirSync(join(root(), '.uploads'));
    expect(await store.put('c', utf8('x'), call)).toBe('created');
  });

  it('is cleaned when the store opens: only temporary files older than a day are deleted', async () => {
    const left = join(root(), '.uploads', 'left');
    const young = join(root(), '.uploads', 'young');
    mkdirSync(join(root(), '.uploads', 'busy'));
    const busy = join(root(), '.uploads', 'busy', 'data');
    for (const file of [left, young, busy]) writeFileSync(file, 'x');
    const dayAgo = (Date.now() - 25 * 60 * 60_000) / 1000;
    for (const path of [left, join(root(), '.uploads', 'busy')]) utimesSync(path, dayAgo, dayAgo);
    await store.put('a', utf8('x'), call);
    utimesSync(join(root(), 'a'), dayAgo, dayAgo);
    await FileObjectStore.open(root());
    expect(uploads().toSorted()).toEqual(['busy', 'young']);
    expect(await store.get('a', get)).toHaveLength(1);
  });
});

describe('a file store call', () => {
  it('times out at its deadline', async () => {
    await expect(store.put('a', new Uint8Array(2 ** 20), { timeoutMs: 0 })).rejects.toMatchObject({ kind: 'timeout' });
    // The write still completes.
    await expect.poll(async () => store.head('a', call)).toMatchObject({ size: 2 ** 20 });
    await expect.poll(uploads).toEqual([]);
  });

  it('that hangs leaves threads for other stores, however often it is retried', async () => {
    const fifo = join(root(), 'blocked');
    execFileSync('mkfifo', [fifo]);
    for (let attempt = 0; attempt < 16; attempt++) {
      const read = FileObjectStore.reopen(root()).get('blocked', { ...get, timeoutMs: 5 });
      await expect(read).rejects.toMatchObject({ kind: 'timeout' });
    }
    const other = await FileObjectStore.open(join(directory, 'other'));
    expect(await other.put('a', utf8('x'), call)).toBe('created');
    const writer = openSync(fifo, 'r+');
    expect(await store.put('a', utf8('x'), call)).toBe('created');
    closeSync(writer);
  });

  it('fails once the store is closed', async () => {
    await store.close();
    await expect(store.get('a', get)).rejects.toMatchObject({ kind: 'unavailable' });
  });

  it('cannot write to an upload that was removed as stale', async () => {
    const upload = await store.startUpload('a', { ...call, partBytes: 4 });
    await store.abortUploads({ prefix: 'a', startedBeforeMs: Infinity }, call);
    await expect(upload.writePart(1, utf8('late'), call)).rejects.toThrow('no longer exists');
  });

  it('cannot write to an upload during or after its completion', async () => {
    const upload = await store.startUpload('a', { ...call, partBytes: 4 });
    await upload.writePart(1, utf8('good'), call);
    const completion = upload.complete(call);
    await expect(upload.writePart(1, utf8('evil'), call)).rejects.toMatchObject({ kind: 'invalid' });
    await completion;
    await expect(upload.writePart(1, utf8('evil'), call)).rejects.toMatchObject({ kind: 'invalid' });
    expect(await store.get('a', get)).toEqual(utf8('good'));
  });
});

describe('fromFileError', () => {
  const failed = (code: string) => fromFileError('/objects', Object.assign(new Error(`${code}: it failed`), { code }));

  it.each([
    ['ENOSPC', 'unavailable', 'free up disk space'],
    ['EACCES', 'denied', 'read and write'],
    ['EXDEV', 'unsupported', 'mount point'],
    ['EPERM', 'invalid', 'hard links'],
    ['EIO', 'unavailable', 'check the disk'],
  ])('maps %s to the error kind %s, with advice in the message', (code, kind, advice) => {
    const error = failed(code);
    expect(error).toMatchObject({ kind });
    expect(error.message).toContain(advice);
    expect(error.message).toContain('/objects');
  });

  it('passes other errors through', () => {
    const defect = new TypeError('a defect');
    expect(fromFileError('/objects', defect)).toBe(defect);
  });
});

it('an upload holds no file open between calls, so that abandoning it leaks nothing', async () => {
  const upload = await store.startUpload('abandoned', { ...call, partBytes: 4 });
  await upload.writePart(1, utf8('part'), call);
  const { dev, ino } = statSync(join(root(), '.uploads', ...uploads(), 'data'));
  const openFiles = readdirSync('/dev/fd').map((fd) => statSync(`/dev/fd/${fd}`, { throwIfNoEntry: false }));
  expect(openFiles).not.toContainEqual(expect.objectContaining({ dev, ino }));
});
