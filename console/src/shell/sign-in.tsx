// SPDX-License-Identifier: Apache-2.0
import { hasReason } from '@shortlink/client/errors.ts';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { hasStatus } from '../state/api.ts';
import { route } from '../state/route.ts';
import { hasSignedOut, resumeSession, session, signIn } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { useSubmit } from '../state/use-submit.ts';
import { Button } from '../ui/button.tsx';
import { Field } from '../ui/field.tsx';
import { ErrorNotice, Notice } from '../ui/states.tsx';

export function SignIn({ hasExpired }: { readonly hasExpired: boolean }): VNode {
  const { methods, error } = useStore(session);
  const { oidc, invitations } = methods ?? {};
  // The link to the provider contains the current route.
  useStore(route);
  useEffect(() => {
    addEventListener('focus', resumeSession);
    return () => removeEventListener('focus', resumeSession);
  }, []);
  const providerLink = (loginUrl: string, isFresh: boolean) => ({
    href: `${loginUrl}?${isFresh ? 'prompt=login&' : ''}next=${encodeURIComponent(location.hash)}`,
    // Leaving this tab would discard unsaved input.
    target: hasExpired ? '_blank' : undefined,
  });
  return (
    <div class="card stack">
      <div>
        <h2>Sign in</h2>
        <p class="muted">
          {hasExpired ? 'Your session has ended. Sign in to continue.' : 'Shorten, find and manage your links.'}
        </p>
      </div>
      {hasReason(error, 'suspended') && <ErrorNotice error={error} />}
      {invitations && !oidc && (
        <p class="muted">
          Open your invitation, or select <strong>Add device</strong> where you are signed in. An administrator can
          invite you again.
        </p>
      )}
      {oidc ? (
        <>
          <a class="button primary" {...providerLink(oidc.loginUrl, hasSignedOut())}>
            Sign in with {oidc.name}
          </a>
          <a class="button" {...providerLink(oidc.loginUrl, true)}>
            Use another account
          </a>
          {hasExpired && <small>This opens a new tab. Return to this one to continue where you left off.</small>}
          <details>
            <summary>Use a key instead</summary>
            <KeyForm isPrimary={false} />
          </details>
        </>
      ) : (
        <KeyForm isPrimary />
      )}
    </div>
  );
}

function KeyForm({ isPrimary }: { readonly isPrimary: boolean }): VNode {
  const [token, setToken] = useState('');
  const [isRejected, setRejected] = useState(false);
  const { submit, isBusy, error } = useSubmit(async () => {
    setRejected(false);
    // People paste the whole message in which they received an invitation or a key.
    const [pasted = token.trim()] = /sl[ik]_[0-9a-f]{16,24}_[0-9a-f]{64}/.exec(token) ?? [];
    if (pasted.startsWith('sli_')) return location.replace(`#/join/${pasted}`);
    await signIn(pasted).catch((failure: unknown) => {
      if (!hasStatus(failure, 401) || hasReason(failure, 'suspended')) throw failure;
      setRejected(true);
    });
  });
  return (
    <form class="stack" onSubmit={submit}>
      <Field
        label="API key or token"
        type="password"
        hint="On a new cluster, or to recover access, use the admin token."
        required
        autofocus={isPrimary}
        value={token}
        onChange={setToken}
        isInvalid={isRejected}
      />
      {isRejected && <Notice tone="bad">This key is invalid, expired or revoked.</Notice>}
      <ErrorNotice error={error} />
      <Button variant={isPrimary ? 'primary' : undefined} isBusy={isBusy}>
        Sign in
      </Button>
    </form>
  );
}
