// SPDX-License-Identifier: Apache-2.0
import fs, { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { readTogether } from './file-snapshot.ts';
import { WatchedFiles } from './watched-files.ts';

let directory: string;
let opened: WatchedFiles<string>[];
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'followed-'));
  opened = [];
});
afterEach(() => {
  for (const files of opened) files.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** Like the kubelet, uses one directory per version and replaces a symlink atomically. */
function mountSecret(version: string, files: Readonly<Record<string, string>>): void {
  mkdirSync(join(directory, version));
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(directory, version, name), text);
    try {
      symlinkSync(join('..data', name), join(directory, name));
    } catch {
      // The symlink already exists from the previous version.
    }
  }
  symlinkSync(version, join(directory, '..next'));
  renameSync(join(directory, '..next'), join(directory, '..data'));
}

function follow(names: readonly string[], parse: (texts: readonly (string | undefined)[]) => string) {
  const seen: string[] = [];
  const errors: string[] = [];
  const files = new WatchedFiles(
    names.map((name) => join(directory, name)),
    (contents) => parse(contents.map((bytes) => bytes?.toString())),
    {
      onChange: (value) => seen.push(value),
      onError: (error) => errors.push(error instanceof Error ? error.message : String(error)),
    },
    1,
  );
  opened.push(files);
  return { files, seen, troubles: errors };
}

test('the files of a mounted Secret are reloaded together when the Secret is updated', async () => {
  mountSecret('1', { id: 'a', key: 'a' });
  const { files, seen } = follow(['id', 'key'], (texts) => texts.join('/'));
  expect(files.value).toBe('a/a');
  mountSecret('2', { id: 'b', key: 'b' });
  await vi.waitUntil(() => files.value !== 'a/a', { timeout: 15_000 });
  expect(seen).toEqual(['b/b']);
});

test('keeps the previous value if the new content is invalid, and reports one error per change', async () => {
  const path = join(directory, 'f');
  writeFileSync(path, 'one');
  const {
    files,
    seen,
    troubles: errors,
  } = follow(['f'], ([text]) => {
    if (text === undefined || text === 'bad') throw new Error(`cannot use ${text}`);
    return text;
  });
  writeFileSync(path, 'bad');
  await vi.waitUntil(() => errors.length > 0, { timeout: 15_000 });
  unlinkSync(path);
  await vi.waitUntil(() => errors.length > 1, { timeout: 15_000 });
  writeFileSync(path, 'three');
  await vi.waitUntil(() => seen.length > 0, { timeout: 15_000 });
  expect(errors).toEqual(['cannot use bad', 'cannot use undefined']);
  expect([files.value, seen]).toEqual(['three', ['three']]);
});

test('reports a repeated read error once, and applies the change when the file becomes readable', async () => {
  const path = join(directory, 'f');
  writeFileSync(path, 'one');
  const { files, seen, troubles: errors } = follow(['f'], ([text]) => text ?? '');
  writeFileSync(path, 'three');
  const read = vi.spyOn(fs, 'readFileSync');
  for (let i = 0; i < 3; i++) {
    read.mockImplementationOnce(() => {
      throw new Error('EMFILE');
    });
  }
  syncBuiltinESMExports();
  try {
    await vi.waitUntil(() => seen.length > 0, { timeout: 15_000 });
  } finally {
    read.mockRestore();
    syncBuiltinESMExports();
  }
  expect([files.value, errors]).toEqual(['three', [`cannot read ${path}: EMFILE`]]);
});

test('throws if the initial content is invalid', () => {
  expect(() =>
    follow(['missing'], ([text]) => {
      if (text === undefined) throw new Error('there is no file');
      return text;
    }),
  ).toThrow('there is no file');
});

test('reading a path below a regular file throws ENOTDIR instead of treating the file as missing', () => {
  writeFileSync(join(directory, 'plain'), '');
  expect(readTogether([join(directory, 'absent')]).contents).toEqual([undefined]);
  expect(() => readTogether([join(directory, 'plain', 'below')])).toThrow('ENOTDIR');
});
