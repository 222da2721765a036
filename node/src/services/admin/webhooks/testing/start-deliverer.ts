// SPDX-License-Identifier: Apache-2.0
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { expect, onTestFinished, vi } from 'vitest';
import { noMetrics } from '../../../../telemetry/sink.ts';
import type { FakeShards } from '../../../testing/fake-shards.ts';
import { WebhookDeliverer } from '../webhook-deliverer.ts';
import type { WebhookTools } from '../webhook-messages.ts';

export interface DeliveringNode {
  isLeader: boolean;
  /** The lag metric, by webhook ID. */
  readonly lags: ReadonlyMap<unknown, number>;
  readonly poll: (afterMs?: number) => Promise<void>;
  readonly problems: () => readonly HealthProblem[];
}

/** Starts the deliverer of one node. `poll` advances the clock and runs one poll. */
export function startDeliverer(tools: WebhookTools, shards: FakeShards, isLeader = true): DeliveringNode {
  const node = { isLeader, lags: new Map<unknown, number>() };
  const admin: FakeShards['admin'] = async (...call) => {
    const response = await shards.admin(...call);
    if (response.type !== 'status' || !node.isLeader) return response;
    const replicas = response.status.replicas.map((replica) => ({ ...replica, shard: metaShardId }));
    return { ...response, status: { ...response.status, replicas } };
  };
  const idOf = (labels: unknown[]): unknown => (labels[0] as { webhook: string }).webhook;
  const onError = vi.fn<(error: unknown) => void>();
  const deliverer = new WebhookDeliverer({
    ...tools,
    shards: new Proxy(shards, {
      get: (target, name: keyof FakeShards) => (name === 'admin' ? admin : (target[name] as () => void).bind(target)),
    }),
    timers: { after: () => () => undefined },
    metrics: {
      ...noMetrics,
      set: (_, value, ...labels) => void node.lags.set(idOf(labels), value),
      remove: (_, ...labels) => void node.lags.delete(idOf(labels)),
    },
    onError,
  });
  onTestFinished(() => expect(onError).not.toHaveBeenCalled());
  const poll = async (afterMs = 0): Promise<void> => {
    await settle();
    shards.nowMs += afterMs;
    deliverer.wake();
    await settle();
  };
  return Object.assign(node, { poll, problems: () => deliverer.problems });
}

export async function settle(): Promise<void> {
  await new Promise((resolve) => setImmediate(resolve));
}
