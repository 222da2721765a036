// SPDX-License-Identifier: Apache-2.0
import { open } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { expect, it, vi } from 'vitest';
import { FileHandles } from './file-handles.ts';

it("if an open that started before `forget` fails late, the file's newer handle stays cached", async () => {
  const first = Promise.withResolvers<FileHandle>();
  const second = await open(import.meta.filename);
  const opens = [first.promise, Promise.resolve(second)];
  const handles = new FileHandles(2, async () => opens.shift() ?? expect.fail('the file was opened more than twice'));
  const failed = handles.use('a', async () => 'read');
  // Yield so that the first open starts.
  await new Promise((resolve) => setImmediate(resolve));
  await handles.forget('a');
  expect(await handles.use('a', async () => 'read')).toBe('read');
  first.reject(new Error('removed meanwhile'));
  expect(await failed).toBeUndefined();
  expect(await handles.use('a', async () => 'read again')).toBe('read again');
  await handles.close();
  expect(second.fd).toBe(-1);
});

it('finds a file to evict without scanning all open files', async () => {
  const files: FileHandle[] = [];
  const handles = new FileHandles(50, async () => {
    const file = await open(import.meta.filename);
    files.push(file);
    return file;
  });
  for (let i = 0; i < 50; i++) await handles.use(`file ${i}`, async () => 'read');
  const step = vi.spyOn(Object.getPrototypeOf(new Map().entries()), 'next');
  await handles.use('one more', async () => 'read');
  const steps = step.mock.calls.length;
  step.mockRestore();
  expect(steps).toBeLessThan(10);
  expect(files.map(({ fd }) => fd).filter((fd) => fd === -1)).toHaveLength(1);
  await handles.close();
});
