// SPDX-License-Identifier: Apache-2.0
import { claims, storageClasses, volumes } from '../kinds/infrastructure.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../kinds/infrastructure.ts';
import { claimNamesOf, hasEnded, pods } from '../kinds/workloads.ts';
import type { Condition } from '../kinds/workloads.ts';
import { isEqual, plainCopy } from '../objects/json.ts';
import { bytesOf } from '../objects/quantity.ts';
import type { Core } from '../server/core.ts';
import { keyOfText, textOf } from './controllers.ts';
import type { Controller } from './controllers.ts';
import { CoreClient } from './core-client.ts';
import { withConditions } from './pod-status.ts';

const own = ['Resizing', 'FileSystemResizePending', 'ControllerResizeError'];

/**
 * Expands a volume in two stages: first the volume itself, and then its file system, which requires a running pod. The
 * `expansion` parameter of the storage class selects the behaviour: `online` (the default), `offline` (the volume grows
 * only while no pod uses it) or `fails`.
 */
export class VolumeExpansion implements Controller {
  readonly name = 'volume-expansion';
  readonly #client: CoreClient;

  constructor(core: Core) {
    this.#client = new CoreClient(core, 'external-resizer');
  }

  keys(): readonly string[] {
    return this.#client.list(claims).map(textOf);
  }

  sync(text: string): void {
    const claim = this.#client.get(claims, keyOfText(text));
    const volumeName = claim?.spec.volumeName;
    if (claim?.status?.phase !== 'Bound' || volumeName === undefined) return;
    const volume = this.#client.get(volumes, { namespace: undefined, name: volumeName });
    if (volume === undefined) return;
    const wanted = bytesOf(claim.spec.resources?.requests?.storage) ?? 0;
    if (wanted > (bytesOf(volume.spec.capacity.storage) ?? 0)) this.#growVolume(claim, volume);
    else if (wanted > (bytesOf(claim.status.capacity?.storage) ?? 0)) this.#growFileSystem(claim, volume);
  }

  #growVolume(claim: PersistentVolumeClaim, volume: PersistentVolume): void {
    const mode = this.#modeOf(claim);
    if (mode === 'fails') {
      const message = 'the storage cannot expand this volume';
      this.#report(claim, { type: 'ControllerResizeError', status: 'True', message }, 'ControllerResizeInfeasible');
    } else if (mode === 'offline' && this.#isUsed(claim, () => true)) {
      this.#report(
        claim,
        { type: 'Resizing', status: 'True', message: 'the volume is in use' },
        'ControllerResizeInProgress',
      );
    } else {
      const storage = claim.spec.resources?.requests?.storage ?? '';
      this.#client.update(volumes, { ...volume, spec: { ...volume.spec, capacity: { storage } } });
    }
  }

  #growFileSystem(claim: PersistentVolumeClaim, volume: PersistentVolume): void {
    if (this.#isUsed(claim, (phase) => phase === 'Running')) {
      const others = (claim.status?.conditions ?? []).filter((one) => !own.includes(one.type));
      this.#client.updateStatus(claims, claim, {
        ...claim.status,
        capacity: { storage: volume.spec.capacity.storage },
        conditions: others,
        allocatedResourceStatuses: undefined,
      });
      return;
    }
    const message = 'Waiting for user to (re-)start a pod to finish file system resize of volume on node.';
    this.#report(claim, { type: 'FileSystemResizePending', status: 'True', message }, 'NodeResizePending');
  }

  #modeOf(claim: PersistentVolumeClaim): string {
    const name = claim.spec.storageClassName ?? '';
    return this.#client.get(storageClasses, { namespace: undefined, name })?.parameters?.['expansion'] ?? 'online';
  }

  #isUsed(claim: PersistentVolumeClaim, isCounted: (phase: string | undefined) => boolean): boolean {
    return this.#client
      .list(pods, claim.metadata.namespace)
      .some((pod) => !hasEnded(pod) && claimNamesOf(pod).includes(claim.metadata.name) && isCounted(pod.status?.phase));
  }

  #report(claim: PersistentVolumeClaim, condition: Omit<Condition, 'lastTransitionTime'>, state: string): void {
    const others = (claim.status?.conditions ?? []).filter(
      (one) => !own.includes(one.type) || one.type === condition.type,
    );
    const status = {
      ...claim.status,
      conditions: withConditions(others, [condition], this.#client.nowMs),
      allocatedResourceStatuses: { storage: state },
    };
    if (!isEqual(plainCopy(status), claim.status)) this.#client.updateStatus(claims, claim, status);
  }
}
