// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { CrashPoints } from '../../testing/gateway/crash-points.ts';
import { OperatorProcess } from './testing/operator-process.ts';
import { key, Scene } from './testing/scene.ts';

describe('two operators that both act as the leader (K-I10)', () => {
  it(
    'the cluster rejects commands from the operator with the older epoch, and converges to the spec',
    { tags: ['slow'] },
    async () => {
      const scene = new Scene();
      await scene.want({ replicas: 4 });
      await scene.settle();
      const old = scene.operator;
      scene.operator = new OperatorProcess(scene.double, scene.nodes, new CrashPoints());
      const rejections: string[] = [];
      await scene.want({ replicas: 3, image: 'shortlink/node:next' });
      for (let round = 0; round < 60; round++) {
        await scene.round(() => scene.nodes.model.assertQuorums('with two operators'));
        const error = await old.reconcile(key);
        if (error !== undefined) rejections.push(error instanceof Error ? error.message : 'no error');
        scene.nodes.model.assertQuorums('with two operators');
      }
      old.end();
      const { status } = await scene.settle();
      expect(rejections.some((text) => text.includes('another operator is in charge'))).toBe(true);
      expect(scene.nodes.model.operatorEpoch).toBe(2);
      expect(status).toMatchObject({ readyReplicas: 3, operatorEpoch: 2 });
      expect(scene.nodes.model.nodes.map(({ name }) => name).toSorted()).toEqual(['links-0', 'links-1', 'links-2']);
    },
  );
});
