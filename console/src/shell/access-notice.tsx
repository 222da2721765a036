// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { accessNotice, followRole } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { useQuery } from '../state/use-query.ts';
import { Button } from '../ui/button.tsx';
import { Notice } from '../ui/states.tsx';

/** Follows changes of the user's role and teams. Unlike a toast, the notice is still there when they look up. */
export function AccessNotice(): VNode | null {
  useQuery('role', followRole, { everyMs: 5000 });
  const text = useStore(accessNotice);
  if (text === undefined) return null;
  return (
    <div class="outage">
      <Notice tone="warn" action={<Button onClick={() => accessNotice.set(undefined)}>Got it</Button>}>
        {text}
      </Notice>
    </div>
  );
}
