// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { api } from '../state/api.ts';
import { useOwnerNames, withNames } from '../state/owner-names.ts';
import { canAdminister } from '../state/session.ts';
import { refreshQueries } from '../state/use-query.ts';
import { capitalize } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Notice } from '../ui/states.tsx';

/** Names the keys and webhooks that have more access than those who set them up. */
export function ExcessNotices({ items }: { readonly items: readonly Api.RemainingAccess[] }): VNode {
  const nameOf = useOwnerNames();
  return (
    <>
      {items.map((item) => (
        <Notice
          key={item.message}
          tone="warn"
          action={canAdminister() ? <Button onClick={async () => takeOver(item)}>Take over</Button> : undefined}
        >
          {withNames(capitalize(item.message), nameOf)}. Take it over, or remove it from the{' '}
          {item.kind === 'webhook' ? <a href="#/webhooks">webhooks</a> : <a href="#/api-keys">API keys</a>}.
        </Notice>
      ))}
    </>
  );
}

async function takeOver({ kind, id }: Api.RemainingAccess): Promise<void> {
  await api[kind === 'webhook' ? 'updateWebhook' : 'updateApiKey']({ id, body: { takeOver: true } });
  refreshQueries();
}
