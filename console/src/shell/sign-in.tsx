// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { hasStatus } from '../state/api.ts';
import { signIn } from '../state/session.ts';
import { useSubmit } from '../state/use-submit.ts';
import { Button } from '../ui/button.tsx';
import { Field } from '../ui/field.tsx';
import { ErrorNotice, Notice } from '../ui/states.tsx';

export function SignIn({ hasExpired }: { readonly hasExpired: boolean }): VNode {
  const [token, setToken] = useState('');
  const { submit, isBusy, error } = useSubmit(async () => signIn(token.trim()));
  const isRejected = hasStatus(error, 401);
  return (
    <form class="card stack" onSubmit={submit}>
      <div>
        <h2>Sign in</h2>
        <p class="muted">
          {hasExpired ? 'Your session has ended. Sign in to continue.' : 'Shorten, find and manage your links.'}
        </p>
      </div>
      <Field
        label="API key or token"
        type="password"
        hint="Ask an administrator for a key. On a new cluster, use the admin token."
        required
        autofocus
        value={token}
        onChange={setToken}
        isInvalid={isRejected}
      />
      {isRejected ? (
        <Notice tone="bad">This key is invalid, expired or revoked.</Notice>
      ) : (
        <ErrorNotice error={error} />
      )}
      <Button variant="primary" isBusy={isBusy}>
        Sign in
      </Button>
    </form>
  );
}
