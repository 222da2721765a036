// SPDX-License-Identifier: Apache-2.0
// Chooses the owners who can create links on a domain.
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { OwnerName } from '../owners/owner-name.tsx';
import { useOwners } from '../owners/use-owners.ts';
import { Field } from '../ui/field.tsx';
import { Icon } from '../ui/icon.tsx';
import { Select } from '../ui/select.tsx';

interface CreatorsField {
  readonly field: VNode;
  /** Returns the creator IDs, or undefined if they are unchanged. @throws Error if a typed name matches nobody */
  readonly read: () => readonly string[] | undefined;
}

export function useCreatorsField(stored: readonly string[] = []): CreatorsField {
  const [edited, setChosen] = useState<readonly string[]>();
  const [typed, setTyped] = useState<string>();
  const chosen = edited ?? stored;
  const others = useOwners().filter(({ value }) => !chosen.includes(value));
  const read: CreatorsField['read'] = () => {
    // A creator ID may contain spaces.
    const texts = typed?.split(/[,;\n]/).flatMap((text) => text.trim() || []) ?? [];
    if (texts.length === 0) return edited;
    return [...new Set([...chosen, ...texts])];
  };
  const field = (
    <>
      <Select<string | null>
        label="Who can create links"
        value=""
        options={[
          ['', chosen.length === 0 && !typed?.trim() ? 'Everyone' : 'Admins and these owners'],
          ...others.map(({ value, text }) => [value, text] as const),
          ...(typed === undefined ? [[null, 'Someone else…'] as const] : []),
        ]}
        onChange={(id) => (id === null ? setTyped('') : setChosen([...chosen, id]))}
      />
      {chosen.length > 0 && (
        <div class="chips" role="group" aria-label="Allowed owners">
          {chosen.map((id) => (
            <button
              key={id}
              type="button"
              class="chip"
              title="Remove this owner"
              onClick={() => setChosen(chosen.filter((other) => other !== id))}
            >
              <OwnerName id={id} />
              <Icon name="close" />
            </button>
          ))}
        </div>
      )}
      {typed !== undefined && (
        <Field
          label="Other owners"
          hint="Email addresses, teams or applications, separated by commas. app-* matches every application that starts with app-."
          value={typed}
          onChange={setTyped}
        />
      )}
    </>
  );
  return { field, read };
}
