// SPDX-License-Identifier: Apache-2.0
import { ManualClock, settle } from '@shortlink/common/testing/manual-clock.ts';
import { HookedKubeApi } from '../../../testing/hooked-kube-api.ts';
import { SeededRandom } from '../../../testing/seeded-random.ts';
import type { KubeObject, Resource } from '../../ports/kube-api.ts';
import { Informer } from '../informer/informer.ts';
import type { Change } from '../informer/object-cache.ts';
import { RecordingLogger, RecordingMetrics } from './recorders.ts';

export const widgets: Resource = { apiVersion: 'test.dev/v1', kind: 'Widget', plural: 'widgets', namespaced: true };

export function widget(name: string, more: Partial<KubeObject['metadata']> & { readonly size?: number } = {}) {
  const { size, ...metadata } = more;
  return {
    apiVersion: 'test.dev/v1',
    kind: 'Widget',
    metadata: { name, namespace: 'ns', ...metadata },
    spec: { size },
  };
}

export interface InformerRig {
  readonly api: HookedKubeApi;
  readonly clock: ManualClock;
  readonly metrics: RecordingMetrics;
  readonly logger: RecordingLogger;
  readonly informer: Informer;
  /** The observed changes, formatted as `type name`. Additions and deletions add `uid-N` for the Nth UID seen. */
  readonly changes: string[];
  readonly start: () => Promise<void>;
  /** Stops the informer. Rejects if the informer failed or leaked timers or watches. */
  readonly stop: () => Promise<void>;
}

interface RigOptions {
  readonly seed?: number;
  readonly pageSize?: number;
  /** The only namespace that the informer watches. */
  readonly namespace?: string;
}

/** Runs a widget informer against the simulated API server. */
export function informerRig(options: RigOptions = {}): InformerRig {
  const api = new HookedKubeApi([widgets]);
  const clock = new ManualClock();
  const metrics = new RecordingMetrics();
  const logger = new RecordingLogger();
  const changes: string[] = [];
  const uids: string[] = [];
  const informer = new Informer({
    api,
    resource: widgets,
    scope: { namespace: options.namespace },
    indexLabels: ['app'],
    pageSize: options.pageSize,
    clock,
    random: new SeededRandom(options.seed ?? 1),
    metrics,
    logger,
  });
  informer.feed.addObserver({ observe: (change) => changes.push(describe(change, uids)), observeList: () => {} });
  const stopping = new AbortController();
  let running: Promise<void> | undefined;
  const start = async () => {
    running = informer.run(stopping.signal);
    await settle();
  };
  const stop = async () => {
    stopping.abort(new Error('stopped'));
    await running;
    clock.checkNoTimers();
    if (api.watchers > 0) throw new Error(`${api.watchers} watches are still open`);
  };
  return { api, clock, metrics, logger, informer, changes, start, stop };
}

function describe(change: Change, uids: string[]): string {
  const { name, uid = '' } = change.object.metadata;
  if (change.type === 'updated') return `updated ${name}`;
  if (!uids.includes(uid)) uids.push(uid);
  return `${change.type} ${name} uid-${uids.indexOf(uid) + 1}`;
}
