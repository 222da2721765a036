// SPDX-License-Identifier: Apache-2.0
import { parseOwner } from '@shortlink/client/owner-names.gen.ts';
import type { VNode } from 'preact';
import { shortIdOf, useOwnerNames, userNames } from '../state/owner-names.ts';

/** Shows the owner of a link by name. */
export function OwnerName({ id }: { readonly id: string }): VNode {
  return <bdi>{useOwnerNames()(id)}</bdi>;
}

/** Shows who made a change. People choose their names, so the start of the ID distinguishes namesakes. */
export function ActorName({ id }: { readonly id: string }): VNode {
  const nameOf = useOwnerNames();
  // A key may be named like a team, but teams do not act.
  if (parseOwner(id).kind !== 'user') return <bdi>{id}</bdi>;
  const name = nameOf(id);
  const hasNamesake = [...userNames.value].some(([otherId, other]) => other === name && otherId !== id);
  return (
    <span title={id}>
      <bdi>{name}</bdi>
      {hasNamesake && <span class="muted"> ({shortIdOf(id)})</span>}
    </span>
  );
}
