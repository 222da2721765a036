// SPDX-License-Identifier: Apache-2.0
// Finds the admin token that a node accepts. A node reads it from the Secret that its pod mounts, which is not the Secret
// in the spec until a rolling update has replaced that pod.
import type { ShortLinkCluster } from './crd/shortlink-cluster.gen.ts';
import { resources } from './desired/resources.ts';
import type { CachedReads } from './reconcile/kube/cached-reads.ts';
import type { PodObject, SecretObject } from './reconcile/kube/kube-views.ts';
import { tokenSecretOf } from './reconcile/kube/token-secret.ts';
import { nodeAddress } from './reconcile/observe/query-nodes.ts';

/** Reads the admin tokens of one cluster's nodes. */
export class AdminTokens {
  readonly #cachedReads: CachedReads;
  /** The last token of each Secret. Pods keep it after the Secret is deleted, as when Helm renames it. */
  readonly #lastRead = new Map<string, string>();

  constructor(cachedReads: CachedReads) {
    this.#cachedReads = cachedReads;
  }

  /** Returns the token for the node at `address`. If none is known, it is empty, and the node rejects it. */
  async at(
    address: string,
    cluster: ShortLinkCluster,
    pods: readonly PodObject[],
    signal: AbortSignal,
  ): Promise<string> {
    const pod = pods.find((one) => nodeAddress(one) === address);
    // The Secret in the spec may be a renamed copy of one that no longer exists.
    const mounted = await this.#read(cluster, tokenSecretOf(cluster, pod), signal);
    return mounted ?? (await this.#read(cluster, tokenSecretOf(cluster), signal)) ?? '';
  }

  async #read({ metadata }: ShortLinkCluster, name: string, signal: AbortSignal): Promise<string | undefined> {
    const key = { namespace: metadata.namespace, name };
    const secret: SecretObject | undefined = await this.#cachedReads.get(resources.secret, key, signal);
    if (secret !== undefined) this.#lastRead.set(name, textOf(secret.data?.['token'] ?? '').trim());
    return this.#lastRead.get(name);
  }
}

/** Decodes a Secret value and strips any byte-order mark. */
function textOf(base64: string): string {
  return new TextDecoder().decode(Uint8Array.from(atob(base64), (char) => char.charCodeAt(0)));
}
