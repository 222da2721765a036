// SPDX-License-Identifier: Apache-2.0
// Decides whether an object must be applied because it is missing or has changed.
import { canonicalJson } from '@shortlink/common/text/canonical-json.ts';
import type { Digest } from '../../ports/digest.ts';
import type { KubeObject } from '../../ports/kube-api.ts';
import { covers } from './projection.ts';

/** Why an object has to be applied. */
export type ApplyReason = 'missing' | 'intentChanged' | 'drifted';

/** Describes how an object records its last applied intent. */
export interface DigestAnnotation {
  /** The annotation that holds the digest of the last applied intent, such as `shortlink.dev/applied`. */
  readonly annotation: string;
  readonly digest: Digest;
}

/**
 * Returns why `intent` must be applied, based only on the observed object. Values that the server normalizes are
 * reported as drift.
 */
export function applyReason(
  intent: KubeObject,
  observed: KubeObject | undefined,
  { annotation, digest }: DigestAnnotation,
): ApplyReason | undefined {
  if (observed === undefined) return 'missing';
  if (observed.metadata.annotations?.[annotation] !== digest(canonicalJson(intent))) return 'intentChanged';
  return covers(observed, intent) ? undefined : 'drifted';
}
