// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { Loaded, Notice } from '../ui/states.tsx';

/** Names the webhooks that are limited to an owner who is about to lose their links, or to be deleted. */
export function OwnerWebhooks({ creatorIds }: { readonly creatorIds: readonly string[] }): VNode {
  const query = useQuery('webhooks', async (options) => api.listWebhooks({}, options));
  return (
    <Loaded query={query} subject="the webhooks">
      {({ webhooks }) => {
        const limited = webhooks.filter(({ creatorId }) => creatorId !== undefined && creatorIds.includes(creatorId));
        return (
          limited.length > 0 && (
            <Notice tone="warn">
              These <a href="#/webhooks">webhooks</a> cover only this owner’s links, and get no events of links that
              have another owner: <span class="breakable">{limited.map(({ url }) => url).join(', ')}</span>.
            </Notice>
          )
        );
      }}
    </Loaded>
  );
}
