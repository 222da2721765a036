// SPDX-License-Identifier: Apache-2.0
import { beforeEach, describe, expect, it } from 'vitest';
import { errors } from '../../testing/gateway/faults.ts';
import { resources } from '../desired/resources.ts';
import { KubeError } from '../ports/kube-api.ts';
import { Scene } from './testing/scene.ts';

const never = new AbortController().signal;

let scene: Scene;
beforeEach(() => {
  scene = new Scene();
});

async function rounds(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await scene.round();
}

async function condition(type: string) {
  const { status } = await scene.cluster();
  return status?.conditions?.find((one) => one.type === type);
}

const statusWrites = () => scene.operator.gateway.writes.filter(({ subresource }) => subresource === 'status').length;

describe('a failed read that blocks planning', () => {
  it(
    'if Secrets cannot be read, the status of a new cluster reports the failure',
    { tags: ['integration'] },
    async () => {
      scene.operator.gateway.fail({ verb: 'get', plural: 'secrets', error: errors.forbidden(), times: Infinity });
      await scene.want({});
      await rounds(5);
      expect(await condition('Degraded')).toMatchObject({
        status: 'True',
        reason: 'StepFailed',
        message: 'Reading Secrets failed: not allowed. The rest of the status was written before this failure.',
        observedGeneration: 1,
      });
      expect(statusWrites()).toBe(1);
      // The error is thrown so that the controller retries the reconciliation with backoff.
      expect(scene.errors.at(-1)).toBeInstanceOf(KubeError);
      const made = await scene.kubectl.list(resources.statefulSet, { namespace: 'default' }, never);
      expect(made.items).toEqual([]);
      scene.operator.gateway.faults.clear();
      await scene.settle();
      expect(await condition('Degraded')).toMatchObject({ status: 'False', reason: 'Whole' });
    },
  );

  it(
    'if the nodes cannot be queried, only the Degraded condition and the summary change',
    { tags: ['slow'] },
    async () => {
      await scene.want({});
      const { status: before } = await scene.settle();
      const report = scene.nodes.report.bind(scene.nodes);
      scene.nodes.report = async () => {
        throw errors.forbidden();
      };
      await rounds(3);
      const message = expect.stringContaining('Querying the nodes failed: not allowed');
      expect(await condition('Degraded')).toMatchObject({ status: 'True', reason: 'StepFailed', message });
      const others = (conditions: typeof before) => ({
        ...conditions,
        conditions: conditions?.conditions?.filter(({ type }) => type !== 'Degraded'),
      });
      expect(others((await scene.cluster()).status)).toEqual({ ...others(before), summary: 'Degraded: a step failed' });
      scene.nodes.report = report;
      const { status: after } = await scene.settle();
      expect(after?.conditions?.map(({ type }) => type)).toEqual(before?.conditions?.map(({ type }) => type));
    },
  );

  it('the read error is thrown even if writing the status also fails', async () => {
    await scene.want({});
    scene.operator.gateway.fail({ verb: 'get', plural: 'secrets', error: errors.forbidden(), times: Infinity });
    scene.operator.gateway.fail({ verb: 'apply', error: errors.internal(), times: Infinity });
    await rounds(3);
    expect(scene.errors.at(-1)).toMatchObject({ message: 'not allowed' });
  });
});
