// SPDX-License-Identifier: Apache-2.0
import { dayMs } from '@shortlink/common/durations.ts';
import type { VNode } from 'preact';
import { renewSession, session } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { refreshQueries } from '../state/use-query.ts';
import { formatTime } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Notice } from '../ui/states.tsx';

/** Appears in the second half of an invited person's session, because they have no password with which to start another. */
export function RenewalNotice(): VNode | null {
  const { user, methods } = useStore(session);
  if (user?.method !== 'invitation' || user.expiresAt === undefined || methods?.invitations === undefined) return null;
  if (Date.parse(user.expiresAt) - Date.now() > (methods.invitations.sessionDays * dayMs) / 2) return null;
  return (
    <Notice
      tone="warn"
      action={<Button onClick={async () => renewSession().then(refreshQueries)}>Stay signed in</Button>}
    >
      This browser will be signed out on {formatTime(user.expiresAt)}.
    </Notice>
  );
}
