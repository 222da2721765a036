// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { route } from '../state/route.ts';
import { loadSession, session } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { errorText } from '../text/error-text.ts';
import { setLanguage } from '../text/language.ts';
import { Button } from '../ui/button.tsx';
import { onDemand } from '../ui/on-demand.tsx';
import { Empty, Skeleton } from '../ui/states.tsx';
import { JoinPage } from './join-page.tsx';
import { Shell } from './shell.tsx';
import { SignIn } from './sign-in.tsx';

const SharedPage = onDemand(async () => (await import('./shared-page.tsx')).SharedPage);

export function App(): VNode {
  const { path } = useStore(route);
  const token = /^\/shared\/([^/]*)/.exec(path)?.[1];
  if (token !== undefined) return <SharedPage key={token} token={token} />;
  // A shared report in the same tab may have changed it.
  setLanguage();
  return path.startsWith('/join/') ? <JoinPage key={path} token={path.slice('/join/'.length)} /> : <Console />;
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
