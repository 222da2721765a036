// SPDX-License-Identifier: Apache-2.0
import { canonicalJson } from '@shortlink/common/text/canonical-json.ts';
import type { KubeApi, KubeObject, Resource } from '../../ports/kube-api.ts';
import { keyOfObject } from '../../ports/resource-key.ts';
import { AcceptedWrites } from './accepted.ts';
import { applyReason } from './apply-reason.ts';
import type { ApplyReason, DigestAnnotation } from './apply-reason.ts';
import type { Expectations } from './expectations.ts';
import { isFields } from './fields.ts';
import type { Fields } from './fields.ts';
import { project } from './projection.ts';

export interface ApplierOptions extends DigestAnnotation {
  readonly api: KubeApi;
  /** The operator's field manager name. */
  readonly fieldManager: string;
  readonly expectations: Expectations;
}

export interface StatusWrite {
  readonly object: KubeObject & { readonly status: Fields };
  readonly observed: KubeObject;
}

/**
 * Writes objects with server-side apply, and skips writes that would have no effect (K-I6).
 *
 * A direct comparison does not work, because the server adds defaults and normalizes values. Instead, a digest of the
 * desired object (the intent) is stored in an annotation. An object is up to date if its digest matches, and every
 * field in the intent has either the desired value or the value that the last apply produced.
 *
 * The values that an apply produced are remembered only in memory. After a restart, each normalized object is therefore
 * applied once more, without effect.
 */
export class Applier {
  readonly #options: ApplierOptions;
  readonly #accepted = new AcceptedWrites();
  readonly #acceptedStatus = new AcceptedWrites();

  constructor(options: ApplierOptions) {
    this.#options = options;
  }

  /** Returns why `intent` must be applied, based on the cached object, or undefined if no write is needed. */
  reasonToApply(intent: KubeObject, observed: KubeObject | undefined): ApplyReason | undefined {
    const reason = applyReason(intent, observed, this.#options);
    if (reason !== 'drifted' || observed === undefined) return reason;
    const digest = this.#digestOf(intent);
    const outcome = canonicalJson(project(intent, observed));
    const isOutcome = this.#accepted.isOutcome(intent, { uid: observed.metadata.uid, intent: digest, outcome });
    return isOutcome ? undefined : 'drifted';
  }

  /**
   * Applies `intent` for the reconciliation of `key`, and registers an expectation for the result. If `intent` has a
   * UID, the apply affects only the object with that UID, and takes over fields that other field managers have set. If
   * `intent` has no UID, the apply creates a new object and is not forced. If another client has created the object
   * meanwhile, differing fields then cause a conflict instead of being overwritten.
   */
  async apply(key: string, resource: Resource, intent: KubeObject, signal: AbortSignal): Promise<KubeObject> {
    const { api, annotation, expectations, fieldManager } = this.#options;
    // The UID identifies the object and is not part of its desired content.
    const { uid, ...metadata } = intent.metadata;
    const wanted = { ...intent, metadata };
    const digest = this.#digestOf(wanted);
    const annotations = { ...metadata.annotations, [annotation]: digest };
    const signed = { ...intent, metadata: { ...intent.metadata, annotations } };
    const applied = await expectations.write(key, resource, keyOfObject(intent), async () => {
      return api.apply(resource, signed, { fieldManager, force: uid !== undefined }, signal);
    });
    const outcome = canonicalJson(project(wanted, applied));
    this.#accepted.remember(intent, { uid: applied.metadata.uid, intent: digest, outcome });
    return applied;
  }

  /**
   * Applies the status of `object`. The operator owns the entire status, so it is compared directly instead of by
   * digest.
   * @returns undefined if `observed` already has that status
   */
  async applyStatus(
    key: string,
    resource: Resource,
    { object, observed }: StatusWrite,
    signal: AbortSignal,
  ): Promise<KubeObject | undefined> {
    const { api, expectations, fieldManager } = this.#options;
    const intent = canonicalJson(object.status);
    const outcome = statusText(observed);
    if (outcome === intent) return undefined;
    // Skip the write if it would have the same result as last time. This happens if the installed CRD lacks some status
    // fields, which the server then drops.
    if (this.#acceptedStatus.isOutcome(object, { uid: observed.metadata.uid, intent, outcome })) return undefined;
    const { apiVersion, kind, status } = object;
    const { name, namespace } = object.metadata;
    const { uid } = observed.metadata;
    // The UID prevents the status from being written to a newer object with the same name.
    const metadata = {
      name,
      ...(namespace === undefined ? {} : { namespace }),
      ...(uid === undefined ? {} : { uid }),
    };
    const applied = await expectations.write(key, resource, keyOfObject(object), async () => {
      const options = { fieldManager, force: true, subresource: 'status' } as const;
      return api.apply(resource, { apiVersion, kind, metadata, ...{ status } }, options, signal);
    });
    this.#acceptedStatus.remember(object, { uid: applied.metadata.uid, intent, outcome: statusText(applied) });
    return applied;
  }

  #digestOf(intent: KubeObject): string {
    return this.#options.digest(canonicalJson(intent));
  }
}

function statusText(object: KubeObject): string {
  return canonicalJson('status' in object && isFields(object.status) ? object.status : {});
}
