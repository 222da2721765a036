// SPDX-License-Identifier: Apache-2.0
// The choices that decide where the links of a file go: their owner, their domains, and the links that already exist.
import { defaultDomain } from '@shortlink/client/codes.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { DomainDialog } from '../domains/domain-dialog.tsx';
import { useOwners } from '../owners/use-owners.ts';
import { useOwnerNames } from '../state/owner-names.ts';
import { session as signedIn } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { Button } from '../ui/button.tsx';
import { Select } from '../ui/select.tsx';
import { changeImport } from './import-session.ts';
import type { ImportChoices, ImportSession } from './import-session.ts';

interface Props {
  readonly session: ImportSession;
}

const offeredHosts = 5;

export function ImportPlacement({ session }: Props): VNode {
  return (
    <div class="import-placement">
      <OwnerChoice session={session} />
      <Select<ImportChoices['onConflict'] | 'overwrite'>
        label="If a code is in use"
        value={session.overwritesEdits === true ? 'overwrite' : session.onConflict}
        options={[
          ['skip', 'Skip the link'],
          ['update', 'Update, but keep edits'],
          ['overwrite', 'Overwrite or restore'],
          ['rename', 'Add a suffix'],
          ['fail', 'Stop'],
        ]}
        onChange={(choice) =>
          changeImport({
            onConflict: choice === 'overwrite' ? 'update' : choice,
            overwritesEdits: choice === 'overwrite',
          })
        }
      />
    </div>
  );
}

function OwnerChoice({ session: { owner, onConflict, opened } }: Props): VNode {
  const { role, creatorId = 'anonymous' } = useStore(signedIn).user ?? {};
  const isEditor = role === 'editor' || role === 'admin';
  const nameOf = useOwnerNames();
  const isUpdate = onConflict === 'update';
  const others = useOwners().filter(({ value }) => isEditor && (isUpdate || value === owner || value !== creatorId));
  const caller = creatorId === 'anonymous' ? 'No one' : nameOf(creatorId);
  const hasColumn = (opened?.layout?.mapping.creatorId ?? -1) >= 0;
  return (
    <div>
      <Select<string | undefined>
        label={hasColumn ? 'Who owns links without an owner?' : 'Who owns the links?'}
        value={owner}
        options={[
          [undefined, isUpdate ? `Unchanged (new links: ${caller})` : caller],
          ...others.map(({ value, text }) => [value, text] as const),
        ]}
        onChange={(choice) => changeImport({ owner: choice })}
      />
      <small>
        {isEditor ? 'Members see only their own links and their teams’.' : 'To import for a team, switch to it first.'}
      </small>
    </div>
  );
}

/** Offers to add the hosts of the file that are not configured. */
export function DomainOffer({
  hosts,
  canMerge,
}: {
  readonly hosts: readonly string[];
  readonly canMerge: boolean;
}): VNode {
  const isAdmin = useStore(signedIn).user?.role === 'admin';
  const [chosen, setChosen] = useState<string>();
  return (
    <div class="import-domains">
      <p class="muted">
        If a host becomes a domain after the import, its short URLs stop working.{' '}
        {isAdmin ? 'Add it now to give it its own codes.' : 'An administrator can add it now.'}
      </p>
      {isAdmin && (
        <div class="actions" role="group" aria-label="Domains to add">
          {hosts.slice(0, offeredHosts).map((host) => (
            <Button key={host} icon="plus" onClick={() => setChosen(host)}>
              Add {host}
            </Button>
          ))}
        </div>
      )}
      {canMerge && (
        <div class="actions">
          <Button onClick={() => changeImport({ domain: defaultDomain })}>Merge into the default domain</Button>
        </div>
      )}
      {chosen !== undefined && (
        <DomainDialog suggestedName={chosen} onSaved={() => changeImport({})} onClose={() => setChosen(undefined)} />
      )}
    </div>
  );
}
