// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { defined } from '@shortlink/common/assert.ts';

/** Returns the JSON policy from docs/operations/object-store.md, adapted to this bucket and prefix. */
export function pagePolicy(bucket: string, prefix: string): string {
  const page = readFileSync(new URL('../../../../../docs/operations/object-store.md', import.meta.url), 'utf8');
  const policy = defined(/```json\n(.*?)```/s.exec(page)?.[1], 'the JSON policy in docs/operations/object-store.md');
  return policy.replaceAll('links-production', bucket).replaceAll('cluster-a', prefix);
}
