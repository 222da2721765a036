// SPDX-License-Identifier: Apache-2.0
// Explains what the selected team hides or makes read-only, and offers the selection that does not.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { editableScope } from '../link/editable.ts';
import { OwnerName } from '../owners/owner-name.tsx';
import { apiFor } from '../state/api.ts';
import { route } from '../state/route.ts';
import { team } from '../state/team.ts';
import { useQuery } from '../state/use-query.ts';
import { canReadAll, workspaceOwner } from '../state/workspace.ts';
import { linkName } from '../text/link-name.ts';
import { Button } from '../ui/button.tsx';
import { Empty, Loaded, Notice } from '../ui/states.tsx';
import { findOwner } from './find-owner.ts';
import { lastVersion, loadOwnOwners, switchTo, useOwnOwners, useWorkspaces } from './own-owners.ts';
import type { OwnOwner } from './own-owners.ts';

const offeredOwnersMax = 3;

interface LinkProps {
  readonly link: Api.Link;
}

/** Tells a contributor why they cannot change a link. */
export function OtherOwnerNotice({ link }: LinkProps): VNode | null {
  const isOwn = (editableScope().creatorId ?? link.creatorId) === link.creatorId;
  return isOwn || link.blocked === true ? null : <OwnerNotice link={link} />;
}

function OwnerNotice({ link: { creatorId } }: LinkProps): VNode | null {
  const owners = useOwnOwners();
  if (owners === undefined) return null;
  const owner = owners.find((one) => one.creatorId === creatorId);
  if (owner === undefined || creatorId === undefined)
    return <small>Only its owner, editors and administrators can change this link or share its statistics.</small>;
  return (
    <Notice tone="warn" action={<Button onClick={async () => switchTo(owner)}>Switch to {owner.label} to edit</Button>}>
      This link belongs to {owner.team === undefined ? 'you' : <OwnerName id={creatorId} />}.
    </Notice>
  );
}

/** Looks for the link among the user's other owners before it reports that there is none. */
export function MissingLink({ code }: { readonly code: string }): VNode {
  const query = useQuery(code, async (options) => ({
    owner: canReadAll() ? null : await findOtherOwner(code, options),
  }));
  return (
    <Loaded query={query} subject="the link">
      {({ owner }) => <OwnerOffer owner={owner} />}
    </Loaded>
  );
}

function OwnerOffer({ owner }: { readonly owner: OwnOwner | null }): VNode {
  if (!owner)
    return (
      <Empty icon="search" title="Link not found">
        This link does not exist, is no longer in the trash, or you do not have access to it.
      </Empty>
    );
  return (
    <Empty
      icon="team"
      title={owner.team === undefined ? 'This is one of your personal links' : `This link belongs to ${owner.team}`}
      action={
        <Button variant="primary" onClick={async () => switchTo(owner)}>
          Switch to {owner.label}
        </Button>
      }
    >
      {currentView()}
    </Empty>
  );
}

async function findOtherOwner(code: string, options: { signal: AbortSignal }): Promise<OwnOwner | null> {
  const others = (await loadOwnOwners(options)).filter((owner) => owner.team !== team.value);
  return findOwner(others, (owner) => {
    const api = apiFor(owner.team);
    return {
      link: async () => api.getLink({ code }, options),
      history: async () => api.linkHistory({ code }, options),
    };
  });
}

function currentView(): string {
  return `You are viewing only ${team.value === undefined ? 'your personal links' : `the links of ${team.value}`}.`;
}

/** A bookmark, or the browser's Back button, can name links that do not belong to the workspace. */
export function OutsideLinksNotice({ codes }: { readonly codes: readonly string[] }): VNode | null {
  const owner = workspaceOwner();
  const { data, isLoading } = useQuery(codes.join(' '), async (options) =>
    owner === undefined ? [] : Promise.all(codes.map(async (code) => lastVersion(code, options))),
  );
  const outside = data?.find((link) => link !== undefined && link.creatorId !== owner);
  if (isLoading || outside === undefined) return null;
  return (
    <Notice tone="warn">
      These figures include {linkName(outside.code)}, which belongs to <OwnerName id={outside.creatorId} /> and not to
      the selected workspace.
    </Notice>
  );
}

/** Accompanies an empty list, which may have entries for another owner. */
export function OtherOwnersHint(): VNode | null {
  return workspaceOwner() === undefined || route.value.params.has('creator') ? null : <OwnersHint />;
}

function OwnersHint(): VNode | null {
  const others = useWorkspaces().filter(({ creatorId }) => creatorId !== workspaceOwner());
  if (others.length === 0) return null;
  return (
    <div class="actions other-owners">
      <span class="muted">{currentView()}</span>
      {others.slice(-offeredOwnersMax).map((owner) => (
        <Button key={owner.label} onClick={async () => switchTo(owner)}>
          Switch to {owner.label}
        </Button>
      ))}
    </div>
  );
}
