// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { capitalize } from '../text/format.ts';

const roles = [
  ['viewer', 'Reads all links.'],
  ['member', 'Sees and manages only their own links.'],
  ['contributor', 'Reads all links, and manages their own.'],
  ['editor', 'Manages all links.'],
  ['auditor', 'Reads all links, people, keys and the audit log.'],
  ['admin', 'Manages links, API keys and the cluster.'],
] as const;

export type Role = (typeof roles)[number][0];

export function RoleField({ role, onChange }: { readonly role: Role; readonly onChange: (role: Role) => void }): VNode {
  return (
    <fieldset class="choices">
      <legend>Role</legend>
      {roles.map(([value, description]) => (
        <label key={value}>
          <input type="radio" name="role" checked={role === value} onChange={() => onChange(value)} />
          <strong>{capitalize(value)}</strong> <small>{description}</small>
        </label>
      ))}
    </fieldset>
  );
}
