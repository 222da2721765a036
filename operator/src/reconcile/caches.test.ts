// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { Scene } from './testing/scene.ts';

const mib = 2 ** 20;

describe('spec.caches', () => {
  it('setting the field creates, updates and deletes caches, but unsetting it changes nothing', async () => {
    const scene = new Scene();
    const { model } = scene.nodes;
    const cachesAfter = async (caches: readonly object[] | undefined) => {
      await scene.want({ caches });
      await scene.settle();
      return [...model.caches.values()].map(({ name, sizeBytes, database }) => [name, sizeBytes / mib, database]);
    };
    await cachesAfter([{ name: 'a', database: 0 }, { name: 'b', database: 1 }, { name: 'c' }]);
    expect(model.caches.size).toBe(3);
    const swapped = [
      ['a', 64, 1],
      ['b', 2, 0],
    ];
    expect(
      await cachesAfter([
        { name: 'a', database: 1 },
        { name: 'b', database: 0, size: '2Mi' },
      ]),
    ).toEqual(swapped);
    expect(await cachesAfter(undefined)).toEqual(swapped);
    expect(await cachesAfter([])).toEqual([]);
  });
});
