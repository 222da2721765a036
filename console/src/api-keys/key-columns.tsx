// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { ComponentChildren, VNode } from 'preact';
import { capitalize } from '../text/format.ts';
import { NameWithId } from '../ui/name-with-id.tsx';
import { Notice } from '../ui/states.tsx';
import { Time } from '../ui/time.tsx';

type Cell = (key: Api.PersonalKey) => ComponentChildren;

export const nameCell: Cell = ({ name, id }) => <NameWithId name={name} id={id} />;

/** The columns that every table of keys has. */
export const usageColumns: Readonly<Record<string, Cell>> = {
  Status: ({ status }) => <span class={status === 'active' ? 'badge good' : 'badge'}>{capitalize(status)}</span>,
  'Last used': ({ lastUsedAt }) => (lastUsedAt ? <Time value={lastUsedAt} /> : 'Never'),
  Expires: ({ expiresAt }) => (expiresAt ? <Time value={expiresAt} /> : 'Never'),
};

/** The reasons are too long for a column. */
export function Suspensions({ keys }: { readonly keys: readonly Api.PersonalKey[] }): VNode {
  return (
    <>
      {keys.map(
        ({ id, name, suspension }) =>
          suspension && (
            <Notice key={id} tone="warn">
              <strong>{name}</strong> is suspended: {suspension}.
            </Notice>
          ),
      )}
    </>
  );
}
