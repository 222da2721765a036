// SPDX-License-Identifier: Apache-2.0
// Executes the routines of a plan that write to the API server. `sync-domains.ts` and `schedules/backup-schedule.ts`
// execute those that call the nodes.
import { unreachable } from '@shortlink/common/assert.ts';
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import { retriedAtAnnotation, routedLabel, testContainer } from '../desired/names.ts';
import { resources } from '../desired/resources.ts';
import type { Routine } from '../plan/step.ts';
import { KubeError } from '../ports/kube-api.ts';
import type { KubeApi } from '../ports/kube-api.ts';
import { keyOfObject, keyText } from '../ports/resource-key.ts';
import type { Applier } from '../runtime/writes/applier.ts';
import type { Expectations } from '../runtime/writes/expectations.ts';
import { timeText } from './kube/time-text.ts';
import { pods } from './kube/watched.ts';

/** A separate field manager, because the StatefulSet that the operator applies must not contain this annotation. */
const retriesManager = 'shortlink-operator-retries';

interface RoutineWriterOptions {
  readonly api: KubeApi;
  readonly applier: Pick<Applier, 'apply'>;
  readonly expectations: Expectations;
}

export class RoutineWriter {
  readonly #options: RoutineWriterOptions;

  constructor(options: RoutineWriterOptions) {
    this.#options = options;
  }

  async writeAll(cluster: ShortLinkCluster, routines: readonly Routine[], signal: AbortSignal): Promise<void> {
    for (const routine of routines) {
      try {
        await this.#write(cluster, routine, signal);
      } catch (error) {
        // The next reconciliation plans the routine again.
        if (!(error instanceof KubeError) || signal.aborted) throw error;
      }
    }
  }

  async #write(cluster: ShortLinkCluster, routine: Routine, signal: AbortSignal): Promise<unknown> {
    const { api, applier, expectations } = this.#options;
    const { name, namespace = '' } = cluster.metadata;
    const key = keyText(keyOfObject(cluster));
    switch (routine.kind) {
      case 'routePod': {
        const pod = { namespace, name: routine.pod };
        const labels = { [routedLabel]: String(routine.isRouted) };
        const patch = { resourceVersion: routine.version.resourceVersion, labels, annotations: {} };
        // The next plan must see this label, or it could remove the only other pod from the Services.
        return expectations.write(key, pods, pod, async () => api.patchMetadata(pods, pod, patch, signal));
      }
      case 'retryPods': {
        const { apiVersion, kind } = resources.statefulSet;
        const annotations = { [retriedAtAnnotation]: timeText(routine.atMs) };
        const object = { apiVersion, kind, metadata: { name, namespace, uid: routine.uid, annotations } };
        return api.apply(resources.statefulSet, object, { fieldManager: retriesManager, force: true }, signal);
      }
      case 'setTestImage': {
        // Kubernetes allows changing a pod's image, and pulls the new one immediately.
        const metadata = { name: routine.pod, namespace, uid: routine.uid };
        const spec = { containers: [{ name: testContainer, image: routine.image }] };
        const object = { apiVersion: pods.apiVersion, kind: pods.kind, metadata, spec };
        return applier.apply(key, pods, object, signal);
      }
      case 'syncDomains':
      case 'startBackup':
        return undefined;
      default:
        return unreachable(routine);
    }
  }
}
