// SPDX-License-Identifier: Apache-2.0
// Parses `shortlink dev --regions eu:3,us:1`.
import { isRegionName, regionNameRule } from '@shortlink/common/admin/region-name.ts';
import { devMaxNodes } from './layout.ts';

/** Returns the region of each node by index, or an error message. */
export function parseRegions(text: string): readonly string[] | string {
  const regions: string[] = [];
  for (const part of text.split(',')) {
    const [, name, count] = /^\s*([^:]*?)\s*:\s*([1-9]\d{0,2})\s*$/.exec(part) ?? [];
    if (name === undefined)
      return `${JSON.stringify(part)} is not REGION:NODES with at least one node, as in eu:3,us:1`;
    if (!isRegionName(name)) return `${JSON.stringify(name)} is not a valid region name: ${regionNameRule}`;
    if (regions.includes(name)) return `region ${name} is listed twice`;
    regions.push(...Array.from({ length: Number(count) }, () => name));
    if (regions.length > devMaxNodes) return `at most ${devMaxNodes} nodes are supported`;
  }
  return regions;
}
