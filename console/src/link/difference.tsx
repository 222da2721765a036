// SPDX-License-Identifier: Apache-2.0
// Shows the fields in which two versions of a link differ.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useOwnerNames } from '../state/owner-names.ts';
import { fieldLabels } from '../text/field-labels.ts';
import { displayValue, draftFields, draftOf } from './draft.ts';

function valuesOf(link: Partial<Api.Link>): ReadonlyMap<string, string> {
  const draft = draftOf(link);
  const values = new Map<string, string>(
    draftFields.map((field) => [fieldLabels[field], displayValue(field, draft[field])]),
  );
  return values.set('Status', link.blocked ? 'Blocked' : link.disabled ? 'Disabled' : 'Active');
}

/** Returns the label and the new value of each field that differs, except for the owner. */
export function changedValues(before: Partial<Api.Link>, after: Api.Link): [label: string, value: string][] {
  const old = valuesOf(before);
  return [...valuesOf(after)].filter(([label, value]) => value !== old.get(label));
}

export function Difference({ before, after }: { readonly before: Partial<Api.Link>; readonly after: Api.Link }): VNode {
  const nameOf = useOwnerNames();
  const old = new Map(valuesOf(before));
  const changed = changedValues(before, after);
  if (before.creatorId !== undefined && before.creatorId !== after.creatorId) {
    old.set('Owner', nameOf(before.creatorId));
    changed.push(['Owner', nameOf(after.creatorId)]);
  }
  return (
    <dl class="difference">
      {changed.map(([label, value]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>
            {old.get(label) && <del dir="auto">{old.get(label)}</del>}
            {value && <ins dir="auto">{value}</ins>}
          </dd>
        </div>
      ))}
    </dl>
  );
}
