// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { beforeEach, describe, expect, it } from 'vitest';
import type { PodObject } from './kube/kube-views.ts';
import { pods } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

const never = new AbortController().signal;
const key = { namespace: 'default', name: 'links-test' };

let scene: Scene;
beforeEach(async () => {
  scene = new Scene();
  await scene.want({});
  await scene.settle();
});

const labelsOfTest = { 'shortlink.dev/cluster': 'links', 'app.kubernetes.io/component': 'test' };

/** Creates a pod as `helm test` does. The pod's first container belongs to a service mesh. */
async function runTest(labels: Readonly<Record<string, string>>): Promise<void> {
  scene.nodes.scripted.badImages.add('shortlink/node:0.2.0');
  const proxy = { name: 'linkerd-proxy', image: 'proxy:1' };
  const spec = { restartPolicy: 'Never', containers: [proxy, { name: 'check', image: 'shortlink/node:0.2.0' }] };
  await scene.kubectl.create(pods, { apiVersion: 'v1', kind: 'Pod', metadata: { ...key, labels }, ...{ spec } }, never);
  await scene.round();
  await scene.round();
}

async function found(): Promise<unknown> {
  const { spec, status } = (await scene.kubectl.get(pods, key, never)) as PodObject;
  return { images: spec?.containers?.map(({ image }) => image), phase: status?.phase };
}

describe('the helm test pod', () => {
  it("runs the nodes' image and is not counted as a node", async () => {
    await runTest(labelsOfTest);
    expect(await found()).toEqual({ images: ['proxy:1', 'shortlink/node:dev'], phase: 'Running' });
    const { status } = await scene.settle();
    expect(status).toMatchObject({ replicas: 3, readyReplicas: 3 });
  });

  it("runs the nodes' actual image if an admission webhook has rewritten that image", async () => {
    const spec = { containers: [{ name: 'node', image: 'mirror/node:dev' }] };
    for (const name of ['links-0', 'links-1', 'links-2']) {
      const mirrored = { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'default', name }, ...{ spec } };
      await scene.kubectl.apply(pods, mirrored, { fieldManager: 'mirror', force: true }, never);
    }
    await runTest(labelsOfTest);
    expect(await found()).toEqual({ images: ['proxy:1', 'mirror/node:dev'], phase: 'Running' });
  });

  it('is not modified while spec.paused is set', async () => {
    await scene.want({ paused: true });
    await runTest(labelsOfTest);
    expect(await found()).toEqual({ images: ['proxy:1', 'shortlink/node:0.2.0'], phase: 'Pending' });
  });

  it('is not modified if its image is set in the chart values', async () => {
    await runTest({});
    expect(await found()).toEqual({ images: ['proxy:1', 'shortlink/node:0.2.0'], phase: 'Pending' });
  });
});
