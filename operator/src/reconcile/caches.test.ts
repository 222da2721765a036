// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { pods } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

const mib = 2 ** 20;

describe('spec.caches', () => {
  it(
    'setting the field creates, updates and deletes caches, but unsetting it changes nothing',
    { tags: ['integration'] },
    async () => {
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
    },
  );
});

it('tells the nodes what the spec declares, without replacing them', { tags: ['integration'] }, async () => {
  const scene = new Scene();
  const declared = async (spec: Parameters<Scene['want']>[0]) => {
    await scene.want(spec);
    await scene.settle();
    return scene.double.core
      .list(pods)
      .map(({ metadata }) => metadata.annotations?.['shortlink.dev/declared-settings']);
  };
  await declared({});
  const uids = scene.uids(pods);
  const domains = [{ name: 'a.example', site: {} }, { name: 'b.example' }];
  expect(await declared({ caches: [], domains })).toEqual(Array(3).fill('caches site:a.example'));
  expect(await declared({ caches: undefined, domains: undefined })).toEqual(Array(3).fill(''));
  expect(scene.uids(pods)).toEqual(uids);
});
