// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { afterEach, describe, expect, it } from 'vitest';
import type { BlockingChunkReader, ChunkFiles } from '../chunk-files.ts';

export interface ChunkFilesFixture {
  open(): Promise<ChunkFiles>;
  /** Simulates a crash, and reopens the remaining files as the next process would. */
  crash(): Promise<ChunkFiles>;
  /** A blocking reader of the same copies. */
  readonly blocking: BlockingChunkReader;
  dispose(): Promise<void>;
}

const name = 'cluster/chunks/00000001/0000-ab.chunk';

/** Registers the tests that every implementation of ChunkFiles must pass. */
export function describeChunkFiles(title: string, fixtureOf: () => ChunkFilesFixture): void {
  describe(`${title} implements the ChunkFiles contract`, () => {
    let fixture: ChunkFilesFixture | undefined;
    const open = async (): Promise<ChunkFiles> => {
      fixture = fixtureOf();
      return fixture.open();
    };
    afterEach(async () => fixture?.dispose());

    async function write(files: ChunkFiles, to: string, text: string): Promise<void> {
      const file = await files.create(to);
      for (const character of text) await file.append(utf8(character));
      await file.finish();
    }

    it('lets a blocking reader read exact ranges, and see changes once it has closed its files', async () => {
      const files = await open();
      const { blocking } = defined(fixture, 'a fixture');
      const readAgain = (offset: number, length: number): Uint8Array | undefined => {
        blocking.closeFiles();
        return blocking.read(name, offset, length);
      };
      expect(blocking.read(name, 0, 1)).toBeUndefined();
      await write(files, name, 'abcdef');
      expect(readAgain(2, 3)).toEqual(utf8('cde'));
      expect(blocking.read(name, 4, 3)).toBeUndefined();
      await write(files, name, 'ABCDEF');
      expect(readAgain(2, 3)).toEqual(utf8('CDE'));
      await files.remove(name);
      expect(readAgain(2, 3)).toBeUndefined();
    });

    it('lists a finished copy and reads exact ranges of it', async () => {
      const files = await open();
      await write(files, name, 'abcdef');
      expect(await files.read(name, 0, 6)).toEqual(utf8('abcdef'));
      expect(await files.read(name, 2, 3)).toEqual(utf8('cde'));
      expect(await files.read(name, 4, 3), 'a read past the end of the copy returns undefined').toBeUndefined();
      expect(await files.read('other', 0, 1)).toBeUndefined();
      expect(await files.list()).toEqual([name]);
    });

    it('hides a copy that is unfinished, aborted or interrupted by a crash', async () => {
      const files = await open();
      const open1 = await files.create(name);
      await open1.append(utf8('abc'));
      expect(await files.list()).toEqual([]);
      expect(await files.read(name, 0, 3)).toBeUndefined();
      expect(await open1.read(1, 2), 'the writer can read its unfinished copy').toEqual(utf8('bc'));
      expect(await open1.read(1, 3)).toBeUndefined();
      await open1.append(utf8('d'));
      expect(await open1.read(0, 4)).toEqual(utf8('abcd'));
      await open1.abort();
      const open2 = await files.create(name);
      await open2.append(utf8('abc'));
      await write(files, 'whole', 'w');
      const after = await fixture?.crash();
      expect(await after?.list()).toEqual(['whole']);
      await open2.abort();
    });

    it('removes a copy idempotently, and can recreate it', async () => {
      const files = await open();
      await write(files, name, 'abc');
      expect(await files.read(name, 0, 3)).toEqual(utf8('abc'));
      await files.remove(name);
      await files.remove(name);
      expect(await files.read(name, 0, 3)).toBeUndefined();
      expect(await files.list()).toEqual([]);
      await write(files, name, 'xyz');
      expect(await files.read(name, 0, 3)).toEqual(utf8('xyz'));
    });

    it('lists copies during concurrent removals', async () => {
      const files = await open();
      const names = Array.from({ length: 30 }, (_, i) => `n${i}`);
      for (const each of names) await write(files, each, each);
      const lists = [];
      for (const each of names)
        lists.push(
          files.list(),
          files.remove(each).then(() => []),
        );
      const seen = await Promise.all(lists);
      for (const list of seen) for (const file of list) expect(names).toContain(file);
      expect(await files.list()).toEqual([]);
    });

    it('distinguishes similar names', async () => {
      const files = await open();
      for (const each of ['a/b', 'a_b', 'a%2Fb', 'a b', 'ü']) await write(files, each, each);
      expect((await files.list()).toSorted()).toEqual(['a/b', 'a_b', 'a%2Fb', 'a b', 'ü'].toSorted());
      expect(await files.read('a/b', 0, 3)).toEqual(utf8('a/b'));
    });
  });
}
