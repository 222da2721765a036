// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { ActorName } from '../owners/owner-name.tsx';
import { setParam } from '../state/route.ts';
import { formatTime } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Table } from '../ui/layout.tsx';
import { EventText } from './event-text.tsx';

const credentialLabels: Readonly<Record<string, string>> = {
  oidc: 'Single sign-on',
  invitation: 'Invitation',
  user: 'Browser session',
  key: 'API key',
};

export function EventTable({ events }: { readonly events: readonly Api.AuditEvent[] }): VNode {
  const [opened, setOpened] = useState<Api.AuditEvent>();
  return (
    <section class="card audit" aria-label="Events">
      <Table
        rows={events}
        columns={{
          Event: (event) => <EventText event={event} />,
          By: (event) => <Actor {...event} />,
          Time: ({ time }) => (
            <time dateTime={time} title={time}>
              {formatTime(time)}
            </time>
          ),
          Details: (event) => <Button variant="quiet" icon="more" label="Details" onClick={() => setOpened(event)} />,
        }}
      />
      {opened && (
        <Dialog title="Event details" onClose={() => setOpened(undefined)}>
          <pre>{JSON.stringify(opened, undefined, 2)}</pre>
        </Dialog>
      )}
    </section>
  );
}

/** The kind of credential distinguishes a person from a key or token with the same name. */
function Actor({ actor, credential, signInMethod }: Api.AuditEvent): VNode {
  if (actor === undefined) return <span class="muted">System</span>;
  const kind = credential?.includes('/signed:')
    ? 'Signed token'
    : credentialLabels[signInMethod ?? credential?.split(':')[0] ?? ''];
  return (
    <div>
      <button
        type="button"
        class="actor"
        title="Show only this actor's events"
        onClick={() => setParam('actor', actor)}
      >
        <ActorName id={actor} />
      </button>
      {kind && <small>{kind}</small>}
    </div>
  );
}
