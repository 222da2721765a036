// SPDX-License-Identifier: Apache-2.0
import { quantityBytes } from '../../src/crd/quantity.ts';

/** Converts a quantity such as `1Gi` to bytes. Returns undefined if the quantity is invalid. */
export function bytesOf(quantity: string | undefined): number | undefined {
  return quantity === undefined ? undefined : quantityBytes(quantity);
}
