// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { errors } from '../../testing/gateway/faults.ts';
import { resources } from '../desired/resources.ts';
import { claims, ownedAndWatched, pods } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

const kinds = [pods, claims, resources.secret, ...ownedAndWatched];
const inheritedMetadata = { labels: { team: 'web', 'shortlink.dev/cluster': 'other' }, annotations: { owner: 'ann' } };

/** Returns the distinct combinations of the declared keys among the objects. */
function declaredIn({ double }: Scene, among = kinds): readonly string[] {
  const all = among.flatMap((kind) => double.core.list(kind)).map(({ metadata }) => metadata);
  return [...new Set(all.map(({ labels, annotations }) => `${labels?.['team']} ${annotations?.['owner']}`))];
}

describe('declared labels and annotations', { tags: ['integration'] }, () => {
  it('are on every object from its creation, and are changed and removed without a restart', async () => {
    const scene = new Scene();
    scene.double.core.admission = ({ kind, metadata }) =>
      kinds.some((one) => one.kind === kind) && metadata.labels?.['team'] === undefined ? 'no team' : undefined;
    await scene.want({ inheritedMetadata });
    await scene.settle();
    expect(declaredIn(scene)).toEqual(['web ann']);
    const uids = scene.uids(pods);
    await scene.want({ inheritedMetadata: { labels: { team: 'shop' } }, replicas: 4 });
    await scene.settle();
    expect(declaredIn(scene)).toEqual(['shop undefined']);
    scene.double.core.admission = () => undefined;
    await scene.want({ inheritedMetadata: undefined });
    await scene.settle();
    expect(declaredIn(scene)).toEqual(['undefined undefined']);
    expect([scene.uids(pods).slice(0, 3), scene.errors]).toEqual([uids, []]);
  });

  it('yield to more specific fields, and never reach a Secret of the user', async () => {
    const scene = new Scene();
    await scene.secret('mine');
    await scene.want({
      apiTokens: { secretRef: { name: 'mine' } },
      podTemplate: { metadata: { labels: { team: 'pods' } } },
    });
    await scene.settle();
    await scene.want({ inheritedMetadata, storage: { size: '1Gi', labels: { team: 'disks' } } });
    await scene.settle();
    expect(declaredIn(scene, [pods, claims, resources.secret])).toEqual([
      'pods ann',
      'disks ann',
      'web ann',
      'undefined undefined',
    ]);
  });

  it('leave the StatefulSet in place while the API server rejects them', async () => {
    const scene = new Scene();
    await scene.want({});
    await scene.settle();
    const uids = scene.uids(resources.statefulSet);
    scene.operator.gateway.faults.add({ error: errors.forbidden(), verb: 'patch', times: 1000 });
    await scene.want({ storage: { size: '1Gi', labels: { 'not valid': 'x' } } });
    await scene.rounds(10);
    expect((await scene.cluster()).status?.plan?.waitingFor).toContain('could not update the metadata');
    expect(scene.uids(resources.statefulSet)).toEqual(uids);
  });
});
