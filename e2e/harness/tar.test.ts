// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { readTarFile } from './tar.ts';

/** Builds a tar entry whose header has only a name and a size. */
function tarEntry(name: string, content: string): Buffer {
  const header = Buffer.alloc(512);
  header.write(name, 0);
  header.write(content.length.toString(8).padStart(11, '0'), 124);
  const padding = Buffer.alloc((512 - (content.length % 512)) % 512);
  return Buffer.concat([header, Buffer.from(content), padding]);
}

async function* inChunks(bytes: Buffer, size = bytes.length): AsyncGenerator<Buffer> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

async function textOf(stream: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of stream) chunks.push(chunk);
  return Buffer.concat(chunks).toString();
}

describe('readTarFile', () => {
  const wanted = 'w'.repeat(1500);
  const archive = Buffer.concat([
    tarEntry('package/empty', ''),
    tarEntry('package/block', 'b'.repeat(512)),
    tarEntry('package/wanted', wanted),
    tarEntry('package/after', 'after'),
    Buffer.alloc(1024),
  ]);

  test('extracts one file from a multi-file archive, regardless of chunk size', async () => {
    for (const size of [1, 511, 512, 513, 10_000]) {
      expect(await textOf(readTarFile(inChunks(archive, size), 'package/wanted'))).toBe(wanted);
    }
  });

  test('rejects an archive in which the file is missing or truncated', async () => {
    await expect(textOf(readTarFile(inChunks(archive), 'package/none'))).rejects.toThrow('no whole package/none');
    const part = archive.subarray(0, 2600);
    await expect(textOf(readTarFile(inChunks(part), 'package/wanted'))).rejects.toThrow('no whole package/wanted');
  });
});
