// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { api } from '../state/api.ts';

type Query = NonNullable<Parameters<typeof api.listAttention>[0]>;

/** Fails if the node ignores the view, because it would return other people's entries. */
export async function loadEntries(query: Query, options: { signal: AbortSignal }): Promise<Api.AttentionList> {
  const list = await api.listAttention(query, options);
  if (list.view !== query.view) throw new Error('this list requires release 0.10 or later on all nodes');
  return list;
}

export function keyOf({ kind, code }: Api.AttentionEntry): string {
  return `${kind} ${code}`;
}
