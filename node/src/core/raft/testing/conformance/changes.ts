// SPDX-License-Identifier: Apache-2.0

import type { ConfChangeSingle, ConfChangeType } from '../../model/conf-change.ts';

const types: Readonly<Record<string, ConfChangeType>> = {
  v: 'addNode',
  l: 'addLearnerNode',
  r: 'removeNode',
  u: 'updateNode',
};

/**
 * Parses the membership changes of a conformance script, such as `v1 l2 r3 u4`. Returns the error message if the text
 * is malformed.
 */
export function parseChanges(text: string): readonly ConfChangeSingle[] | string {
  const changes: ConfChangeSingle[] = [];
  for (const token of text.trim() === '' ? [] : text.trim().split(' ')) {
    if (token.length < 2) return `unknown token ${token}`;
    const type = types[token.slice(0, 1)];
    if (type === undefined) return `unknown input: ${token}`;
    const digits = token.slice(1);
    if (!/^\d+$/.test(digits)) return `strconv.ParseUint: parsing ${JSON.stringify(digits)}: invalid syntax`;
    changes.push({ type, nodeId: Number(digits) });
  }
  return changes;
}
