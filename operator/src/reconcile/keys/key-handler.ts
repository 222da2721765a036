// SPDX-License-Identifier: Apache-2.0
// Handles ShortLinkAPIKey resources. It checks that the cluster allows the namespace and the role, syncs the key through a
// ready node, and revokes keys that are no longer declared or allowed.
import { minuteMs } from '@shortlink/common/durations.ts';
import type { ShortLinkAPIKey } from '../../crd/shortlink-api-key.gen.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import type { Digest } from '../../ports/digest.ts';
import type { KeyApi } from '../../ports/key-api.ts';
import type { ObjectKey } from '../../ports/kube-api.ts';
import type { ReconcileResult } from '../../runtime/controller/controller.ts';
import { apiUrlOf } from '../certificates/certificate-names.ts';
import { apiKeys } from '../kube/watched.ts';
import { ReadyNodes } from '../resources/ready-nodes.ts';
import { clusterText, findCluster, unavailable } from '../resources/resource-kind.ts';
import type { ResourceHandler, ResourceKind, Subject, Unavailable } from '../resources/resource-kind.ts';
import type { ReconcilerParts } from '../resources/resource-reconciler.ts';
import { allowedRoles, creatorOf } from './key-access.ts';
import { KeySecret } from './key-secret.ts';
import { recheckMs } from './key-status.ts';
import type { KeyOutcome } from './key-status.ts';
import { sweepKeys } from './sweep-keys.ts';
import { syncKey } from './sync-key.ts';

const sweepIntervalMs = 10 * minuteMs;

export const keyKind: ResourceKind = {
  name: 'shortlinkapikey',
  resource: apiKeys,
  finalizer: 'shortlink.dev/api-key',
  hasSweep: true,
  clusterInputs: (cluster) => ({
    allowed: cluster.spec.keyResources,
    url: apiUrlOf(cluster),
    authorities: cluster.status?.caBundle,
  }),
};

export interface KeyTools {
  /** @param region empty for the first region */
  readonly keyApiOf: (cluster: ShortLinkCluster, address: string, region: string) => KeyApi;
  readonly sha256: Digest;
}

export class KeyHandler implements ResourceHandler<ShortLinkAPIKey, KeyOutcome> {
  readonly #parts: ReconcilerParts;
  readonly #tools: KeyTools;
  readonly #nodes: ReadyNodes;

  constructor(parts: ReconcilerParts, tools: KeyTools) {
    this.#parts = parts;
    this.#tools = tools;
    this.#nodes = new ReadyNodes(parts.caches, parts.logger);
  }

  async sync(subject: Subject<ShortLinkAPIKey>, signal: AbortSignal): Promise<KeyOutcome> {
    const { resource, cluster, setFinalizer } = subject;
    const roles = allowedRoles(cluster, resource.metadata.namespace);
    if (!roles.includes(resource.spec.role)) return this.#reject(subject, roles, signal);
    if (cluster.status?.clusterID === undefined) return unavailable(`${clusterText(cluster)} has not formed yet`);
    await setFinalizer(true);
    const secret = new KeySecret(this.#parts, resource, cluster);
    const onIssued = (id: string): void =>
      this.#publish(resource, 'Issued', `Stored the token of the new key ${id} in the Secret ${secret.name}.`);
    const sync = { resource, role: resource.spec.role, secret, sha256: this.#tools.sha256, onIssued };
    return this.#onNode(cluster, async (keys) => syncKey({ ...sync, keys, nowMs: this.#parts.clock.nowMs() }, signal));
  }

  async finalize(subject: Subject<ShortLinkAPIKey>, signal: AbortSignal): Promise<Unavailable | undefined> {
    return this.#revokeExcept(subject, [], signal);
  }

  async sweep(clusterKey: ObjectKey, signal: AbortSignal): Promise<ReconcileResult> {
    const cluster = findCluster(this.#parts.caches, clusterKey);
    if (cluster?.status?.clusterID === undefined) return {};
    const parts = { ...this.#parts, sha256: this.#tools.sha256 };
    const failure = await this.#onNode(cluster, async (keys) => sweepKeys({ ...parts, keys }, clusterKey, signal));
    return { requeueAfterMs: failure === undefined ? sweepIntervalMs : recheckMs.ClusterUnavailable };
  }

  statusFields({ status }: ShortLinkAPIKey, { reason, stored }: KeyOutcome): object {
    if (stored !== undefined) return stored;
    if (status?.keyID === undefined || reason === 'NamespaceNotAllowed') return {};
    return { keyID: status.keyID, secretName: status.secretName };
  }

  recheckMs({ reason }: KeyOutcome): number {
    return recheckMs[reason];
  }

  /** A key whose role is still allowed is kept, so that a rejected request for another role causes no outage. */
  async #reject(subject: Subject<ShortLinkAPIKey>, roles: readonly string[], signal: AbortSignal): Promise<KeyOutcome> {
    const { resource, cluster, hasFinalizer, setFinalizer } = subject;
    const obstacle = hasFinalizer ? await this.#revokeExcept(subject, roles, signal) : undefined;
    if (obstacle !== undefined) return obstacle;
    const { namespace } = resource.metadata;
    if (roles.length > 0) {
      const message = `${clusterText(cluster)} allows only these roles in the namespace ${namespace}: ${roles.join(', ')}`;
      return { reason: 'RoleNotAllowed', message };
    }
    await setFinalizer(false);
    const message = `${clusterText(cluster)} does not list the namespace ${namespace} in spec.keyResources.namespaces`;
    return { reason: 'NamespaceNotAllowed', message };
  }

  /** Revokes the resource's keys, unless they have one of these roles. */
  async #revokeExcept(
    { resource, cluster }: Subject<ShortLinkAPIKey>,
    roles: readonly string[],
    signal: AbortSignal,
  ): Promise<Unavailable | undefined> {
    // If the cluster is being restored or re-created, the sweep revokes the keys once it has formed.
    if (cluster.status?.clusterID === undefined) return undefined;
    const failure = await this.#onNode(cluster, async (keys) => {
      for (const { id, role } of await keys.list(creatorOf(resource), signal)) {
        if (roles.includes(role)) continue;
        await keys.revoke(id, signal);
        this.#publish(resource, 'Revoked', `Revoked the key ${id}.`);
      }
    });
    return failure === undefined ? undefined : unavailable(`cannot revoke the key: ${failure.message}`);
  }

  async #onNode<T>(cluster: ShortLinkCluster, work: (keys: KeyApi) => Promise<T>): Promise<T | Unavailable> {
    // Each region has its own operator, which sees only the resources of its Kubernetes cluster.
    const region = cluster.spec.region?.join === undefined ? '' : cluster.spec.region.name;
    return this.#nodes.run(cluster, async (address) => work(this.#tools.keyApiOf(cluster, address, region)));
  }

  #publish(regarding: ShortLinkAPIKey, reason: string, note: string): void {
    this.#parts.publishEvent({ regarding, type: 'Normal', reason, action: 'Sync', note });
  }
}
