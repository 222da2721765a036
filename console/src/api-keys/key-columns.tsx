// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { ComponentChildren } from 'preact';
import { capitalize } from '../text/format.ts';
import { NameWithId } from '../ui/name-with-id.tsx';
import { Time } from '../ui/time.tsx';

type Cell = (key: Api.PersonalKey) => ComponentChildren;

export const nameCell: Cell = ({ name, id }) => <NameWithId name={name} id={id} />;

/** The columns that every table of keys has. */
export const usageColumns: Readonly<Record<string, Cell>> = {
  Status: ({ status, suspension }) => (
    <>
      <span class={status === 'active' ? 'badge good' : 'badge'}>{capitalize(status)}</span>
      {suspension && <small class="caution">{capitalize(suspension)}</small>}
    </>
  ),
  'Last used': ({ lastUsedAt }) => (lastUsedAt ? <Time value={lastUsedAt} /> : 'Never'),
  Expires: ({ expiresAt }) => (expiresAt ? <Time value={expiresAt} /> : 'Never'),
};
