// SPDX-License-Identifier: Apache-2.0
import { claims, nodes, storageClasses, volumes, zoneLabel } from '../kinds/infrastructure.ts';
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from '../kinds/infrastructure.ts';
import { claimProtection } from '../kinds/storage-kinds.ts';
import { claimNamesOf, hasEnded, isTerminating, pods } from '../kinds/workloads.ts';
import type { Core } from '../server/core.ts';
import { keyOfText, textOf } from './controllers.ts';
import type { Controller } from './controllers.ts';
import { CoreClient } from './core-client.ts';
import { selectedNodeAnnotation } from './scheduler.ts';

/** The name of a provisioner that is not running. */
export const absentProvisioner = 'absent.csi.example.com';

/** Provisions and binds volumes, protects claims that are in use, and releases volumes whose claims are gone. */
export class VolumeController implements Controller {
  readonly name = 'volumes';
  readonly #client: CoreClient;

  constructor(core: Core) {
    this.#client = new CoreClient(core, 'kube-controller-manager');
  }

  keys(): readonly string[] {
    return [...this.#client.list(claims), ...this.#client.list(volumes)].map(textOf);
  }

  sync(text: string): void {
    const key = keyOfText(text);
    if (key.namespace === undefined) {
      const volume = this.#client.get(volumes, key);
      if (volume !== undefined) this.#free(volume);
      return;
    }
    const claim = this.#client.get(claims, key);
    if (claim === undefined) return;
    if (isTerminating(claim)) this.#release(claim);
    else if (claim.status?.phase !== 'Bound') this.#bind(claim);
  }

  #classOf(claim: PersistentVolumeClaim): StorageClass | undefined {
    const name = claim.spec.storageClassName;
    return name === undefined ? undefined : this.#client.get(storageClasses, { namespace: undefined, name });
  }

  #bind(claim: PersistentVolumeClaim): void {
    const { name, namespace, uid } = claim.metadata;
    const storageClass = this.#classOf(claim);
    const selected = claim.metadata.annotations?.[selectedNodeAnnotation];
    const isLate = storageClass?.volumeBindingMode === 'WaitForFirstConsumer';
    if (storageClass === undefined) return this.#reportClass(claim);
    if (isLate && selected === undefined) return;
    if (storageClass.provisioner === absentProvisioner) return this.#reportProvisioner(claim);
    const volumeName = `pvc-${uid ?? ''}`;
    const storage = claim.spec.resources?.requests?.storage ?? '';
    if (this.#client.get(volumes, { namespace: undefined, name: volumeName }) === undefined) {
      const affinity = this.#affinity(storageClass, selected);
      this.#client.create(volumes, {
        apiVersion: volumes.apiVersion,
        kind: volumes.kind,
        metadata: { name: volumeName },
        spec: {
          capacity: { storage },
          claimRef: { namespace: namespace ?? '', name, uid: uid ?? '' },
          persistentVolumeReclaimPolicy: storageClass.reclaimPolicy ?? 'Delete',
          storageClassName: storageClass.metadata.name,
          ...(affinity === undefined ? {} : { nodeAffinity: affinity }),
        },
      });
    } else if (claim.spec.volumeName === undefined) {
      this.#client.update(claims, { ...claim, spec: { ...claim.spec, volumeName } });
    } else {
      this.#client.updateStatus(claims, claim, {
        phase: 'Bound',
        accessModes: claim.spec.accessModes ?? ['ReadWriteOnce'],
        capacity: { storage },
      });
    }
  }

  /**
   * The event messages in this method and the next are copied from
   * pkg/controller/volume/persistentvolume/pv_controller.go.
   */
  #reportClass(claim: PersistentVolumeClaim): void {
    const name = claim.spec.storageClassName;
    const message = 'no persistent volumes available for this claim and no storage class is set';
    if (name === undefined) return this.#client.report(claim, { type: 'Normal', reason: 'FailedBinding', message });
    const missing = `storageclass.storage.k8s.io "${name}" not found`;
    return this.#client.report(claim, { type: 'Warning', reason: 'ProvisioningFailed', message: missing });
  }

  #reportProvisioner(claim: PersistentVolumeClaim): void {
    const message = `Waiting for a volume to be created either by the external provisioner '${absentProvisioner}' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered.`;
    this.#client.report(claim, { type: 'Normal', reason: 'ExternalProvisioning', message });
  }

  #affinity(storageClass: StorageClass, nodeName: string | undefined): PersistentVolume['spec']['nodeAffinity'] {
    const key = storageClass.parameters?.['topologyKey'] ?? zoneLabel;
    const node = nodeName === undefined ? undefined : this.#client.get(nodes, { namespace: undefined, name: nodeName });
    const value = node?.metadata.labels?.[key];
    return value === undefined ? undefined : { key, value };
  }

  /**
   * Lets a claim's deletion finish when no pod uses the claim. Unscheduled pods are ignored (`podUsesPVC` in
   * pkg/controller/volume/pvcprotection/pvc_protection_controller.go).
   */
  #release(claim: PersistentVolumeClaim): void {
    const finalizers = claim.metadata.finalizers ?? [];
    const isUsed = this.#client
      .list(pods, claim.metadata.namespace)
      .some(
        (pod) => !hasEnded(pod) && pod.spec.nodeName !== undefined && claimNamesOf(pod).includes(claim.metadata.name),
      );
    if (isUsed || !finalizers.includes(claimProtection)) return;
    const kept = finalizers.filter((one) => one !== claimProtection);
    this.#client.update(claims, { ...claim, metadata: { ...claim.metadata, finalizers: kept } });
  }

  #free(volume: PersistentVolume): void {
    const reference = volume.spec.claimRef;
    if (reference === undefined) return;
    const claim = this.#client.get(claims, { namespace: reference.namespace, name: reference.name });
    const phase = claim?.metadata.uid === reference.uid ? 'Bound' : 'Released';
    if (phase === 'Released' && volume.spec.persistentVolumeReclaimPolicy === 'Delete') {
      this.#client.delete(volumes, volume);
    } else if (volume.status?.phase !== phase) {
      this.#client.updateStatus(volumes, volume, { phase });
    }
  }
}
