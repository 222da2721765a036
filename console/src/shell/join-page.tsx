// SPDX-License-Identifier: Apache-2.0
// The page of an invitation. Only its button uses the invitation up, because previews and scanners also run scripts.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { apiFor, hasStatus } from '../state/api.ts';
import { acceptInvitation } from '../state/session.ts';
import { useSubmit } from '../state/use-submit.ts';
import { Button } from '../ui/button.tsx';
import { ErrorNotice, Notice, Skeleton } from '../ui/states.tsx';

interface Preview {
  readonly person?: Api.InvitedPerson;
  readonly current?: Api.Session | undefined;
  readonly error?: unknown;
}

async function loadPreview(token: string): Promise<Preview> {
  const api = apiFor(undefined);
  const current = api.getSession().catch(() => undefined);
  try {
    return { person: await api.previewInvitation({ body: { token } }), current: await current };
  } catch (error) {
    return { error, current: await current };
  }
}

/** Removes the token from the address bar, and discards whatever a previous user has loaded. */
function openConsole(): void {
  history.replaceState(null, '', '#/');
  location.reload();
}

export function JoinPage({ token }: { readonly token: string }): VNode {
  const [{ person, current, error }, setPreview] = useState<Preview>({});
  useEffect(() => void loadPreview(token).then(setPreview), [token]);
  const acceptance = useSubmit(async () => acceptInvitation(token).then(openConsole));
  return (
    <main class="gate">
      <h1 class="brand">
        <img src="logo.svg" alt="" />
        Shortlink
      </h1>
      {person === undefined && error === undefined && <Skeleton />}
      {error !== undefined && (
        <div class="card stack">
          <h2>Could not open the invitation</h2>
          <ErrorNotice error={error} />
          {!hasStatus(error, 404) && (
            <Button onClick={async () => loadPreview(token).then(setPreview)}>Try again</Button>
          )}
          <Button variant="primary" onClick={openConsole}>
            {current ? `Continue as ${current.name}` : 'Go to the sign-in page'}
          </Button>
        </div>
      )}
      {person && (
        <form class="card stack invitation" onSubmit={acceptance.submit}>
          <div>
            <h2>
              Welcome, <bdi>{person.name}</bdi>
            </h2>
            <p class="muted">
              This URL signs you in as {person.email}. It works once, so use it in your usual browser.
            </p>
          </div>
          {current && current.userId !== person.id && (
            <Notice tone="warn">
              This browser is signed in as <bdi>{current.name}</bdi>. Continuing signs that account out.
            </Notice>
          )}
          <ErrorNotice error={acceptance.error} />
          <Button variant="primary" isBusy={acceptance.isBusy}>
            Sign in
          </Button>
        </form>
      )}
    </main>
  );
}
