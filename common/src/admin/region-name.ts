// SPDX-License-Identifier: Apache-2.0
export const regionNameRule = 'use 1 to 32 characters (a-z, 0-9 and -), starting and ending with a letter or digit';

export function isRegionName(text: string): boolean {
  return /^[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?$/.test(text);
}
