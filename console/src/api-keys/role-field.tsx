// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { capitalize } from '../text/format.ts';
import { Button } from '../ui/button.tsx';

const roles = [
  ['viewer', 'Reads all links.'],
  ['member', 'Sees and manages only their own links.'],
  ['contributor', 'Reads all links, and manages their own.'],
  ['editor', 'Manages all links.'],
  ['auditor', 'Reads all links, people, keys and the audit log.'],
  ['admin', 'Manages links, API keys and the cluster.'],
] as const;

export type Role = (typeof roles)[number][0];

const rareRoles: ReadonlySet<Role> = new Set(['contributor', 'auditor']);

export function RoleField({ role, onChange }: { readonly role: Role; readonly onChange: (role: Role) => void }): VNode {
  const [showsAll, setShowsAll] = useState(rareRoles.has(role));
  const ref = useRef<HTMLFieldSetElement>(null);
  const showAll = (): void => {
    // The button disappears, and must not take the focus with it.
    ref.current?.querySelector<HTMLElement>(':checked')?.focus();
    setShowsAll(true);
  };
  const shown = roles.filter(([value]) => showsAll || value === role || !rareRoles.has(value));
  return (
    <fieldset class="choices" ref={ref}>
      <legend>Role</legend>
      {shown.map(([value, description]) => (
        <label key={value}>
          <input type="radio" name="role" checked={role === value} onChange={() => onChange(value)} />
          <strong>{capitalize(value)}</strong> <small>{description}</small>
        </label>
      ))}
      {!showsAll && (
        <div>
          <Button variant="quiet" icon="down" onClick={showAll}>
            More roles
          </Button>
        </div>
      )}
    </fieldset>
  );
}
