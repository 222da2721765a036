// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { route } from '../state/route.ts';
import { loadSession, session } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { errorText } from '../text/error-text.ts';
import { Button } from '../ui/button.tsx';
import { Empty, Skeleton } from '../ui/states.tsx';
import { JoinPage } from './join-page.tsx';
import { SharedPage } from './shared-page.tsx';
import { Shell } from './shell.tsx';
import { SignIn } from './sign-in.tsx';

export function App(): VNode {
  const { path } = useStore(route);
  if (path.startsWith('/join/')) return <JoinPage key={path} token={path.slice('/join/'.length)} />;
  const token = /^\/shared\/([^/]*)/.exec(path)?.[1];
  return token === undefined ? <Console /> : <SharedPage key={token} token={token} />;
}

/** Shows the sign-in page or the console. After a session expires, the console stays mounted to keep unsaved input. */
function Console(): VNode {
  const { status, user, error } = useStore(session);
  useLayoutEffect(() => void loadSession(), []);
  return (
    <>
      {status !== 'signedIn' && (
        <main class="gate">
          <h1 class="brand">
            <img src="logo.svg" alt="" />
            Shortlink
          </h1>
          {status === 'loading' && <Skeleton />}
          {status === 'signedOut' && <SignIn hasExpired={user !== undefined} />}
          {status === 'failed' && (
            <Empty
              icon="alert"
              title="Could not load the console"
              action={<Button onClick={loadSession}>Try again</Button>}
            >
              {errorText(error)}
            </Empty>
          )}
        </main>
      )}
      {user && (
        <div hidden={status !== 'signedIn'}>
          <Shell user={user} />
        </div>
      )}
    </>
  );
}
