// SPDX-License-Identifier: Apache-2.0
// Determines whether a spec change requires replacing pods, by hashing the inputs of the pod template.
import { utf8 } from '@shortlink/common/bytes.ts';
import { canonicalJson } from '@shortlink/common/text/canonical-json.ts';
import { formerDefaults } from '../crd/node-option-values.ts';
import type { PodInput } from './cluster-input.ts';

const offsetBasis = 0xcbf2_9ce4_8422_2325n;
const prime = 0x100_0000_01b3n;

/**
 * Returns the FNV-1a hash of the pod input's canonical JSON. The hash must be stable across operator versions, so that
 * upgrading the operator restarts no pods.
 */
export function podHash(pod: PodInput): string {
  const options = Object.entries(pod.options).filter(([option, value]) => value !== formerDefaults[option]);
  const hashed = { ...pod, options: Object.fromEntries(options) };
  // Empty objects and lists are left out, so that they give the same hash as unset fields.
  const input = Object.fromEntries(Object.entries(hashed).filter(([, value]) => !isEmpty(value)));
  let hash = offsetBasis;
  for (const byte of utf8(canonicalJson(input))) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * prime);
  return hash.toString(16).padStart(16, '0');
}

function isEmpty(value: unknown): boolean {
  return value === undefined || (typeof value === 'object' && value !== null && Object.keys(value).length === 0);
}
