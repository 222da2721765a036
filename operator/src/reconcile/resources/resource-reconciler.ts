// SPDX-License-Identifier: Apache-2.0
// Reconciles the resources that declare a cluster's content, such as ShortLinks. It finds the resource's cluster, lets
// the handler of the kind sync or finalize the resource, and reports the outcome in the status. Handlers add a finalizer
// before they create anything, so that they can clean up even if the resource is deleted while the operator is down.
import type { Clock } from '@shortlink/common/clock.ts';
import { canonicalJson } from '@shortlink/common/text/canonical-json.ts';
import { KubeError } from '../../ports/kube-api.ts';
import type { KubeApi } from '../../ports/kube-api.ts';
import type { Logger } from '../../ports/logger.ts';
import { keyOfObject, keyText, parseKeyText } from '../../ports/resource-key.ts';
import type { ReconcileResult } from '../../runtime/controller/controller.ts';
import type { EventInput } from '../../runtime/events/event-object.ts';
import type { Caches } from '../kube/caches.ts';
import { clusterKeyOf, findCluster, unavailable } from './resource-kind.ts';
import type { ClusterResource, Outcome, ResourceHandler, ResourceKind, Unavailable } from './resource-kind.ts';
import { readyOf, resourceStatus } from './resource-status.ts';

/** The delay after a write that was based on a stale cache. */
const afterStaleMs = 1000;

/** What the leader needs to write to Kubernetes. */
export interface KubeAccess {
  readonly api: KubeApi;
  readonly fieldManager: string;
  readonly publishEvent: (event: EventInput) => void;
}

export interface ReconcilerParts extends KubeAccess {
  readonly caches: Caches;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class ResourceReconciler<R extends ClusterResource, O extends Outcome> {
  readonly #kind: ResourceKind;
  readonly #handler: ResourceHandler<R, O>;
  readonly #parts: ReconcilerParts;

  constructor(kind: ResourceKind, handler: ResourceHandler<R, O>, parts: ReconcilerParts) {
    this.#kind = kind;
    this.#handler = handler;
    this.#parts = parts;
  }

  async reconcile(key: string, signal: AbortSignal): Promise<ReconcileResult> {
    const resource = this.#parts.caches.get(this.#kind.resource, parseKeyText(key)) as R | undefined;
    if (resource === undefined) return {};
    try {
      const outcome = await this.#handle(resource, signal);
      if (outcome === undefined) return {};
      await this.#report(resource, outcome, signal);
      return { requeueAfterMs: this.#handler.recheckMs(outcome) };
    } catch (error) {
      if (error instanceof KubeError && [404, 409].includes(error.status)) return { requeueAfterMs: afterStaleMs };
      throw error;
    }
  }

  /** Returns undefined once a deleted resource is released. */
  async #handle(resource: R, signal: AbortSignal): Promise<O | Unavailable | undefined> {
    const clusterKey = clusterKeyOf(resource);
    const cluster = findCluster(this.#parts.caches, clusterKey);
    const hasFinalizer = this.#hasFinalizer(resource);
    let current = resource;
    const setFinalizer = async (isWanted: boolean): Promise<void> => {
      current = await this.#setFinalizer(current, isWanted, signal);
    };
    const subject = cluster && { resource, cluster, hasFinalizer, setFinalizer };
    if (resource.metadata.deletionTimestamp === undefined) {
      if (subject !== undefined) return this.#handler.sync(subject, signal);
      const name = `the ShortLinkCluster ${keyText(clusterKey)}`;
      return unavailable(`${name} does not exist, or is in a namespace that is not watched`);
    }
    const obstacle = hasFinalizer && subject !== undefined ? await this.#handler.finalize(subject, signal) : undefined;
    if (obstacle === undefined) await setFinalizer(false);
    return obstacle;
  }

  #hasFinalizer({ metadata }: R): boolean {
    return metadata.finalizers?.includes(this.#kind.finalizer) === true;
  }

  /** Replaces the object, because server-side apply cannot remove a finalizer that a restore tool also owns. */
  async #setFinalizer(resource: R, isWanted: boolean, signal: AbortSignal): Promise<R> {
    if (this.#hasFinalizer(resource) === isWanted) return resource;
    const { finalizer } = this.#kind;
    const others = resource.metadata.finalizers?.filter((one) => one !== finalizer) ?? [];
    const metadata = { ...resource.metadata, finalizers: isWanted ? [...others, finalizer] : others };
    return (await this.#parts.api.replace(this.#kind.resource, { ...resource, metadata }, signal)) as R;
  }

  async #report(resource: R, outcome: O | Unavailable, signal: AbortSignal): Promise<void> {
    const { api, clock, fieldManager, logger, publishEvent } = this.#parts;
    const fields = this.#handler.statusFields(resource, outcome);
    const status = { ...fields, ...resourceStatus(resource, outcome, clock.nowMs()) };
    if (canonicalJson(status) === canonicalJson(resource.status ?? {})) return;
    const { apiVersion, kind } = this.#kind.resource;
    // The UID prevents the status from being written to a newer object with the same name.
    const { name, namespace = '', uid = '' } = resource.metadata;
    const object = { apiVersion, kind, metadata: { name, namespace, uid }, status };
    await api.apply(this.#kind.resource, object, { fieldManager, force: true, subresource: 'status' }, signal);
    const { reason, message: detail } = outcome;
    logger.info('resource status changed', { kind, key: keyText(keyOfObject(resource)), reason, detail });
    if (reason !== 'Synced' && detail !== readyOf(resource)?.message)
      publishEvent({ regarding: resource, type: 'Warning', reason, action: 'Sync', note: detail });
  }
}
