// SPDX-License-Identifier: Apache-2.0

/** Returns zeroed memory of the given size. */
export type Allocate = (bytes: number) => ArrayBufferLike;

/** Copies the contents of an array into new memory. */
export function copyBuffer({ buffer, byteOffset, byteLength }: ArrayBufferView, allocate: Allocate): ArrayBufferLike {
  const copy = allocate(byteLength);
  new Uint8Array(copy).set(new Uint8Array(buffer, byteOffset, byteLength));
  return copy;
}
