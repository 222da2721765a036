// SPDX-License-Identifier: Apache-2.0
import { beforeEach, describe, expect, it } from 'vitest';
import { Scene } from './testing/scene.ts';

const image = 'shortlink/node:bad';

let scene: Scene;
beforeEach(() => {
  scene = new Scene();
  scene.nodes.scripted.badImages.add(image);
});

async function degradedAfter(change: Readonly<Record<string, unknown>>) {
  await scene.want(change);
  for (let i = 0; i < 25; i++) await scene.round();
  return (await scene.cluster()).status?.conditions?.find(({ type }) => type === 'Degraded');
}

describe('reducing spec.replicas before the cluster has formed', () => {
  it('is rejected with a suggested fix, but takes effect once the cluster has formed', { tags: ['slow'] }, async () => {
    await degradedAfter({ replicas: 5, image });
    expect(await degradedAfter({ replicas: 3 })).toMatchObject({
      reason: 'Refused',
      message: expect.stringMatching(/all 5 initial pods .* delete the ShortLinkCluster and its volume claims/),
    });
    await scene.want({ image: undefined });
    expect((await scene.settle()).status?.replicas).toBe(3);
  });

  it('is accepted if all initial nodes remain', { tags: ['slow'] }, async () => {
    await degradedAfter({ replicas: 3, image });
    await degradedAfter({ replicas: 5 });
    expect(await degradedAfter({ replicas: 3 })).toMatchObject({ reason: 'PodNotReady' });
  });
});
