// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { api } from '../state/api.ts';
import { session } from '../state/session.ts';
import { Store, useStore } from '../state/store.ts';
import { useSubmit } from '../state/use-submit.ts';
import { invalidField } from '../text/error-text.ts';
import { Button } from '../ui/button.tsx';
import { Field } from '../ui/field.tsx';
import type { FieldProps } from '../ui/field.tsx';
import { ErrorNotice, Notice } from '../ui/states.tsx';
import { changesOf, conflictingFields, displayValue, draftOf, fieldLabels, withEdit } from './draft.ts';
import type { DraftField, Edits } from './draft.ts';
import { saveLink } from './link-actions.ts';
import { OptionFields } from './option-fields.tsx';

/** Unsaved edits by link code. They survive navigation within the console. */
const unsaved = new Store<ReadonlyMap<string, Edits>>(new Map());

addEventListener('beforeunload', (event) => {
  if (unsaved.value.size > 0 && session.value.status === 'signedIn') event.preventDefault();
});

function updateEdits(code: string, update: (edits: Edits) => Edits): void {
  const all = new Map(unsaved.value);
  const edits = update(all.get(code) ?? {});
  if (Object.keys(edits).length === 0) all.delete(code);
  else all.set(code, edits);
  unsaved.set(all);
}

/** Edits a link. Concurrent changes to other fields are merged; for the same field, the user chooses. */
export function LinkForm({ link, isEditable }: { readonly link: Api.Link; readonly isEditable: boolean }): VNode {
  const { code } = link;
  const edits = useStore(unsaved).get(code) ?? {};
  // Saving returns a newer version before the page has refreshed.
  const [fetched, setFetched] = useState(link);
  const saved = draftOf(fetched.revision > link.revision ? fetched : link);
  const conflicts = conflictingFields(edits, saved);
  const isDirty = Object.keys(edits).length > 0;
  const { submit, isBusy, error } = useSubmit(async () => {
    const latest = await api.getLink({ code });
    setFetched(latest);
    if (conflictingFields(edits, draftOf(latest)).length > 0) return;
    setFetched(await saveLink(latest, changesOf(edits)));
    updateEdits(code, () => ({}));
  });
  const bind = (field: DraftField): FieldProps => ({
    label: fieldLabels[field],
    value: edits[field]?.to ?? saved[field],
    readOnly: !isEditable || isBusy,
    isInvalid: isDirty && invalidField(error) === field,
    onChange: (value) => updateEdits(code, (all) => withEdit(all, saved, field, value)),
  });
  const keepMine = (field: DraftField): void =>
    updateEdits(code, (all) => ({ ...all, [field]: { ...all[field], from: saved[field] } }));
  return (
    <form class="stack" onSubmit={submit}>
      <Field {...bind('url')} required />
      <Field {...bind('title')} />
      <div class="field-grid">
        <Field {...bind('tags')} hint="Separate tags with commas." />
        <Field {...bind('expiresAt')} type="datetime-local" hint="Local time. Leave empty for no expiry." />
      </div>
      <Field {...bind('notes')} type="multiline" />
      <OptionFields bind={bind} />
      {conflicts.map((field) => (
        <Notice key={field} tone="warn">
          <p>
            While you were editing, someone changed <strong>{fieldLabels[field]}</strong> to “
            {displayValue(field, saved[field])}”.
          </p>
          <div class="actions">
            <Button onClick={() => bind(field).onChange(saved[field])}>Use theirs</Button>
            <Button onClick={() => keepMine(field)}>Keep mine</Button>
          </div>
        </Notice>
      ))}
      {isDirty && <ErrorNotice error={error} />}
      {(isEditable || isDirty) && (
        <div class="actions">
          {isDirty && (
            <Button variant="quiet" onClick={() => updateEdits(code, () => ({}))}>
              Discard
            </Button>
          )}
          <Button variant="primary" disabled={!isEditable || !isDirty || conflicts.length > 0} isBusy={isBusy}>
            Save changes
          </Button>
        </div>
      )}
    </form>
  );
}
