// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { replicasOf } from '../../../operator/src/crd/replicas.ts';
import { isFields } from '../../../operator/src/crd/schema.ts';
import type { ShortLinkCluster } from '../../../operator/src/crd/shortlink-cluster.gen.ts';
import { clusterLabel, objectNames } from '../../../operator/src/desired/names.ts';
import { clusters } from '../../../operator/src/reconcile/kube/watched.ts';
import { uploadAnnotation } from '../../../operator/src/reconcile/uploads/uploads.ts';
import { eventually } from '../../harness/wait.ts';
import { isReady, kinds } from './objects.ts';
import type { Objects, Pod, ResourceOf } from './objects.ts';

export type Fields = Readonly<Record<string, unknown>>;

const resource: ResourceOf<ShortLinkCluster> = clusters;
const maxPollPauseMs = 450;

/**
 * A spec with small resource requests, so that several clusters fit on a laptop. An unresponsive node becomes OUT after
 * a minute.
 */
export const baseSpec: Fields = {
  replicas: 3,
  storage: { size: '1Gi' },
  ring: { suspectAfter: '3s', downAfter: '8s', outAfter: '60s' },
  resources: { requests: { cpu: '50m', memory: '256Mi' } },
};

/** Drives one ShortLinkCluster as a user would, by applying specs and waiting for its status. */
export class TestedCluster {
  readonly namespace: string;
  readonly name: string;
  readonly #objects: Objects;
  #spec: Fields;
  #uploadAt: string | undefined;

  constructor(
    objects: Objects,
    { namespace, name }: { readonly namespace: string; readonly name: string },
    spec: Fields,
  ) {
    this.#objects = objects;
    this.namespace = namespace;
    this.name = name;
    this.#spec = merged(baseSpec, spec);
  }

  get selector(): string {
    return `${clusterLabel}=${this.name}`;
  }

  /**
   * Merges `change` into the spec and applies it. An undefined value removes the field.
   * @throws KubeError if the API server rejects the spec.
   */
  async apply(change: Fields = {}): Promise<void> {
    const spec = merged(this.#spec, change);
    const { apiVersion, kind } = clusters;
    const annotations = this.#uploadAt === undefined ? {} : { [uploadAnnotation]: this.#uploadAt };
    const metadata = { name: this.name, namespace: this.namespace, annotations };
    const object = { apiVersion, kind, metadata, spec };
    await this.#objects.apply(clusters, object);
    // Store the spec only after the API server has accepted it.
    this.#spec = spec;
  }

  async read(): Promise<ShortLinkCluster | undefined> {
    return this.#objects.get(resource, { namespace: this.namespace, name: this.name });
  }

  async condition(type: string) {
    const seen = await this.read();
    return seen === undefined ? undefined : condition(seen, type);
  }

  async delete(): Promise<void> {
    await this.#objects.delete(clusters, { namespace: this.namespace, name: this.name });
  }

  /** Polls the cluster until `check` returns true. Failed reads are retried. */
  async until(what: string, check: (cluster: ShortLinkCluster) => boolean, limitMs: number): Promise<void> {
    let last: ShortLinkCluster | undefined;
    const startMs = performance.now();
    try {
      await eventually(
        what,
        async () => {
          // Poll less often during a long wait, because the API server competes with the nodes for CPU time.
          await sleep(Math.min((performance.now() - startMs) / 20, maxPollPauseMs));
          last = await this.read().catch(() => undefined);
          return last !== undefined && check(last);
        },
        limitMs,
      );
    } catch (cause) {
      throw new Error(`timed out after ${limitMs} ms waiting for ${what}; ${describe(last)}`, { cause });
    }
  }

  /** Waits until the cluster matches its spec and the operator has nothing left to do. */
  async untilConverged(limitMs: number): Promise<void> {
    await this.until('the cluster to match its spec', isConverged, limitMs);
  }

  async pods(): Promise<readonly Pod[]> {
    const pods = await this.#objects.list(kinds.pods, this.namespace, this.selector);
    return pods.toSorted((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  }

  async pod(ordinal: number): Promise<Pod | undefined> {
    return this.#objects.get(kinds.pods, { namespace: this.namespace, name: `${this.name}-${ordinal}` });
  }

  /** Returns the pod UIDs by pod name. A recreated pod has a new UID. */
  async podUids(): Promise<ReadonlyMap<string, string>> {
    return new Map((await this.pods()).map(({ metadata }) => [metadata.name, metadata.uid ?? '']));
  }

  async deletePod(ordinal: number, gracePeriodSeconds?: number): Promise<void> {
    const key = { namespace: this.namespace, name: `${this.name}-${ordinal}` };
    await this.#objects.delete(kinds.pods, key, gracePeriodSeconds);
  }

  /** Waits until the pod with this `uid` has been replaced by a ready pod of the same name. */
  async untilPodIsBack(ordinal: number, uid: string | undefined, limitMs: number): Promise<void> {
    const what = `pod ${this.name}-${ordinal} to be replaced by a ready pod`;
    await eventually(
      what,
      async () => {
        const pod = await this.pod(ordinal).catch(() => undefined);
        return pod !== undefined && pod.metadata.uid !== uid && isReady(pod);
      },
      limitMs,
    );
  }

  /** Requests an upload of all rows by setting an annotation, like `kubectl annotate`. */
  async requestUpload(): Promise<void> {
    // Timestamps have one-second resolution, so each request must be at least a second later than the previous one.
    const before = Date.parse(this.#uploadAt ?? '') || 0;
    this.#uploadAt = new Date(Math.max(Date.now(), before + 1000)).toISOString().replace(/\.\d+Z$/, 'Z');
    await this.apply();
  }

  /** Waits until the last requested upload is complete. */
  async untilUploaded(limitMs: number): Promise<void> {
    const wanted = Date.parse(this.#uploadAt ?? '');
    await this.until(
      'the upload to be complete',
      ({ status }) =>
        Date.parse(status?.upload?.requestedAt ?? '') >= wanted &&
        status?.upload?.completedAt !== undefined &&
        (status.chunks?.total ?? 0) > 0,
      limitMs,
    );
  }

  /** Reads the admin token from the Secret that the operator created. */
  async token(): Promise<string> {
    const key = { namespace: this.namespace, name: objectNames(this.name).adminToken };
    const secret = await this.#objects.get(kinds.secrets, key);
    const token = atob(secret?.data?.['token'] ?? '').trim();
    if (token === '') throw new Error(`Secret ${key.name} holds no token yet`);
    return token;
  }

  /** Returns the members' node IDs by pod name. */
  async nodeIds(): Promise<ReadonlyMap<string, string>> {
    const nodes = (await this.read())?.status?.nodes ?? [];
    return new Map(nodes.map(({ id, pod }) => [pod ?? '', id]));
  }
}

export function condition(cluster: ShortLinkCluster, type: string) {
  return cluster.status?.conditions?.find((one) => one.type === type);
}

export function isConverged({ metadata, spec, status }: ShortLinkCluster): boolean {
  if (status === undefined) return false;
  const replicas = replicasOf({ spec, status });
  const find = (type: string): string | undefined => status.conditions?.find((one) => one.type === type)?.status;
  return (
    status.observedGeneration === metadata.generation &&
    status.replicas === replicas &&
    status.readyReplicas === replicas &&
    status.nodes?.length === replicas &&
    status.nodes.every(({ state }) => state === 'ALIVE') &&
    status.plan === undefined &&
    find('Ready') === 'True' &&
    find('Degraded') === 'False'
  );
}

function describe(cluster: ShortLinkCluster | undefined): string {
  if (cluster === undefined) return 'the cluster does not exist or cannot be read';
  const { conditions = [], plan, nodes = [], replicas, readyReplicas } = cluster.status ?? {};
  const states = conditions.map(({ type, status, reason, message }) => `${type}=${status} (${reason}: ${message})`);
  const members = nodes.map(({ pod, state }) => `${pod} ${state}`).join(', ');
  return [
    `generation ${cluster.metadata.generation}, observed generation ${cluster.status?.observedGeneration}`,
    `pods ${readyReplicas}/${replicas}`,
    `nodes ${members}`,
    `plan ${JSON.stringify(plan)}`,
    ...states,
  ].join('; ');
}

/** Merges maps recursively and replaces all other values; undefined deletes a field. */
function merged(base: Fields, change: Fields): Fields {
  const all = { ...base };
  for (const [name, value] of Object.entries(change)) {
    const before = all[name];
    if (value === undefined) delete all[name];
    else all[name] = isFields(value) && isFields(before) ? merged(before, value) : value;
  }
  return all;
}
