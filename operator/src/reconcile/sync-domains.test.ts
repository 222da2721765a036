// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it, vi } from 'vitest';
import { Scene } from './testing/scene.ts';

const brand = { name: 'brand.example', aliases: ['www.brand.example'] };

async function apply(scene: Scene, spec: Parameters<Scene['want']>[0]) {
  await scene.want(spec);
  const { status } = await scene.settle();
  const conditions = status?.conditions?.filter(({ type }) => type === 'DomainsSynced' || type === 'Stalled') ?? [];
  return [status?.summary, ...conditions.map(({ reason }) => reason)];
}

it(
  'spec.domains is synced, stalls the cluster while an entry is rejected, and is released when removed',
  { tags: ['slow'] },
  async () => {
    const scene = new Scene();
    expect(await apply(scene, { domains: [brand] })).toEqual(['Healthy', 'Synced']);
    expect(await apply(scene, { domains: [brand, { name: 'a/b' }] })).toEqual([
      'Stalled: domain rejected',
      'Rejected',
      'DomainRejected',
    ]);
    await scene.want({ domains: undefined, paused: true });
    await scene.round();
    expect(scene.nodes.managedDomains).toEqual([brand]);
    expect(await apply(scene, { paused: false })).toEqual(['Healthy']);
    expect(scene.nodes.managedDomains).toEqual([]);
  },
);

it('dropping an alias records one warning event', { tags: ['integration'] }, async () => {
  const scene = new Scene();
  await apply(scene, { domains: [brand] });
  expect(await apply(scene, { domains: [{ ...brand, aliases: [] }] })).toEqual(['Healthy', 'Synced']);
  expect(scene.operator.reported.filter((reason) => reason === 'LinksStranded')).toHaveLength(1);
});

it(
  'the condition names at most ten rejected entries, because the length of its message is limited',
  { tags: ['slow'] },
  async () => {
    const scene = new Scene();
    await scene.want({ domains: Array.from({ length: 100 }, (_, i) => ({ name: `a/${i}` })) });
    const { status } = await scene.settle();
    const message = status?.conditions?.find(({ type }) => type === 'DomainsSynced')?.message;
    expect(message).toMatch(/a\/9 was rejected: [^;]+; 90 more were rejected\.$/);
  },
);

it('the condition names at most ten of a thousand synced domains', async () => {
  const scene = new Scene();
  vi.spyOn(scene.nodes, 'syncDomains').mockResolvedValue({ rejected: [], warnings: [], creatorWarnings: [] });
  await scene.want({ domains: Array.from({ length: 1000 }, (_, i) => ({ name: `d${i}.example` })) });
  const { status } = await scene.settle();
  const message = status?.conditions?.find(({ type }) => type === 'DomainsSynced')?.message;
  expect(message).toMatch(/d9\.example and 990 more\.$/);
});

it('the condition names a creator who matches no person', async () => {
  const scene = new Scene();
  vi.spyOn(scene.nodes, 'syncDomains').mockResolvedValue({ rejected: [], warnings: [], creatorWarnings: ['no match'] });
  await scene.want({ domains: [brand] });
  const { status } = await scene.settle();
  expect(status?.conditions?.find(({ type }) => type === 'DomainsSynced')?.message).toContain('; no match');
});
