// SPDX-License-Identifier: Apache-2.0
// Builds, reads and writes the Secret of a ShortLinkAPIKey. Besides the token, the Secret records the rotation that the
// token belongs to and the key that it replaced. One write thus commits a rotation.
import { defined } from '@shortlink/common/assert.ts';
import type { ShortLinkAPIKey } from '../../crd/shortlink-api-key.gen.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { declarationPatch, declaredMetadata } from '../../desired/declared-metadata.ts';
import { resources } from '../../desired/resources.ts';
import { keyOfObject } from '../../ports/resource-key.ts';
import { apiUrlOf } from '../certificates/certificate-names.ts';
import { secretText } from '../certificates/secret-states.ts';
import type { SecretObject } from '../kube/kube-views.ts';
import { ownershipOf } from '../kube/ownership.ts';
import { apiKeys } from '../kube/watched.ts';
import type { KubeAccess } from '../resources/resource-reconciler.ts';

const keyLabel = 'shortlink.dev/api-key';
const rotationAnnotation = 'shortlink.dev/rotation';
const previousAnnotation = 'shortlink.dev/previous-key';

export interface SecretContent {
  readonly token: string;
  /** The value of `spec.rotation.counter` for which the token was issued. */
  readonly rotation: string;
  /** The ID of the key that the token replaced, or empty. */
  readonly previousId: string;
}

/** The Secret of one resource, as of one reconciliation. */
export class KeySecret {
  readonly name: string;
  readonly #access: KubeAccess;
  readonly #resource: ShortLinkAPIKey;
  readonly #cluster: ShortLinkCluster;
  #stored: SecretObject | undefined;

  constructor(access: KubeAccess, resource: ShortLinkAPIKey, cluster: ShortLinkCluster) {
    this.name = resource.spec.secretName ?? resource.metadata.name;
    this.#access = access;
    this.#resource = resource;
    this.#cluster = cluster;
  }

  /** Returns empty values if the Secret does not exist, and the kind of its owner if it belongs to something else. */
  async read(signal: AbortSignal): Promise<SecretContent | 'earlier' | 'foreign'> {
    const key = { namespace: this.#resource.metadata.namespace, name: this.name };
    const stored: SecretObject | undefined = await this.#access.api.get(resources.secret, key, signal);
    const content = {
      token: secretText(stored, 'SHORTLINK_TOKEN'),
      rotation: stored?.metadata.annotations?.[rotationAnnotation] ?? '',
      previousId: stored?.metadata.annotations?.[previousAnnotation] ?? '',
    };
    const ownership = stored === undefined ? 'own' : ownershipOf(this.#desired(content), stored, keyLabel);
    if (ownership !== 'own') return ownership;
    this.#stored = stored;
    return content;
  }

  /** Returns the rotation of the token in another Secret of this resource. Undefined if that Secret is gone. */
  async rotationIn(name: string, signal: AbortSignal): Promise<string | undefined> {
    const key = { namespace: this.#resource.metadata.namespace, name };
    return (await this.#access.api.get(resources.secret, key, signal))?.metadata.annotations?.[rotationAnnotation];
  }

  /** Checks with a dry run that a new token could be stored. @throws KubeError */
  async checkWritable(content: Omit<SecretContent, 'token'>, signal: AbortSignal): Promise<void> {
    const { api, fieldManager } = this.#access;
    const desired = this.#desired({ ...content, token: 'dry-run' });
    await api.apply(resources.secret, desired, { fieldManager, force: true, dryRun: true }, signal);
  }

  /**
   * Writes the Secret unless it is up to date. A create request, or the UID in an apply, makes the write fail if another
   * Secret has taken the name since `read`. @throws KubeError
   */
  async write(content: SecretContent, signal: AbortSignal): Promise<void> {
    const { api, fieldManager } = this.#access;
    const desired = this.#desired(content);
    const stored = this.#stored;
    if (stored !== undefined) await this.#updateDeclared(stored, signal);
    if (stored === undefined) await api.create(resources.secret, desired, signal);
    else if (!isUpToDate(stored, desired))
      await api.apply(resources.secret, desired, { fieldManager, force: true }, signal);
  }

  async #updateDeclared(stored: SecretObject, signal: AbortSignal): Promise<void> {
    const patch = declarationPatch(stored.metadata, declaredMetadata(this.#resource.spec.secretMetadata));
    if (patch === undefined) return;
    const resourceVersion = defined(stored.metadata.resourceVersion, 'the version of a Secret that was read');
    await this.#access.api.patchMetadata(resources.secret, keyOfObject(stored), { ...patch, resourceVersion }, signal);
  }

  #desired({ token, rotation, previousId }: SecretContent): SecretObject {
    const { name, namespace = '', uid = '' } = this.#resource.metadata;
    const { labels, annotations } = declaredMetadata(this.#resource.spec.secretMetadata);
    const secretUid = this.#stored?.metadata.uid;
    return {
      apiVersion: resources.secret.apiVersion,
      kind: resources.secret.kind,
      metadata: {
        name: this.name,
        namespace,
        ...(secretUid === undefined ? {} : { uid: secretUid }),
        labels: { ...labels, [keyLabel]: name, 'app.kubernetes.io/managed-by': 'shortlink-operator' },
        annotations: { ...annotations, [rotationAnnotation]: rotation, [previousAnnotation]: previousId },
        ownerReferences: [{ apiVersion: apiKeys.apiVersion, kind: apiKeys.kind, name, uid, controller: true }],
      },
      data: {
        SHORTLINK_TOKEN: btoa(token),
        SHORTLINK_API: btoa(apiUrlOf(this.#cluster)),
        SHORTLINK_CA: btoa(this.#cluster.status?.caBundle ?? ''),
      },
    };
  }
}

/** The annotations change only together with the token. An owner reference may be missing after a restore. */
function isUpToDate(stored: SecretObject, desired: SecretObject): boolean {
  const hasOwner = (stored.metadata.ownerReferences ?? []).length > 0;
  return hasOwner && Object.entries(desired.data ?? {}).every(([key, value]) => (stored.data?.[key] ?? '') === value);
}
