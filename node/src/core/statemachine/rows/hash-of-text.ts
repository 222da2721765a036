// SPDX-License-Identifier: Apache-2.0

/** FNV-1a, with a final mix for the low bits. */
export function hashOfText(text: string): number {
  let hash = 0x81_1c_9d_c5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01_00_01_93);
  return (hash ^ (hash >>> 15)) >>> 0;
}
