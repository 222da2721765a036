// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { nodeSettings } from '../state/node-settings.ts';
import { session } from '../state/session.ts';
import { Store, useStore } from '../state/store.ts';
import { useFieldErrors } from '../state/use-field-errors.ts';
import { useSubmit } from '../state/use-submit.ts';
import { fieldLabels } from '../text/field-labels.ts';
import { Button } from '../ui/button.tsx';
import { Disclosure } from '../ui/disclosure.tsx';
import { Field } from '../ui/field.tsx';
import type { FieldProps } from '../ui/field.tsx';
import { ErrorNotice, Notice } from '../ui/states.tsx';
import { clearUnfinished } from '../ui/unfinished-input.ts';
import { AttributeFields } from './attribute-fields.tsx';
import { destinationFields, hasUntaggedDestination, withTypedCampaign, withUrl } from './campaign.ts';
import { CampaignChips } from './destination.tsx';
import {
  changesOf,
  conflictingFields,
  displayValue,
  draftFields,
  editableDraft,
  editedDraft,
  removedProtections,
  withDefaultConfirmation,
  withEdit,
} from './draft.ts';
import type { Draft, DraftField, Edits } from './draft.ts';
import { LinkExpiryField } from './expiry-field.tsx';
import { fetchTitle } from './fetch-title.ts';
import { saveLink } from './link-actions.ts';
import { latestLink } from './link-state.ts';
import { OptionFields } from './option-fields.tsx';
import { rememberCampaign } from './recent-utm.ts';
import { TagsField } from './tags-field.tsx';
import { UtmFields } from './utm-fields.tsx';
import { usePresets } from './utm-presets.tsx';

/** Unsaved edits by link code. They survive navigation within the console. */
const unsaved = new Store<ReadonlyMap<string, Edits>>(new Map());

export const hasUnsavedEdits = (): boolean => unsaved.value.size > 0;

addEventListener('beforeunload', (event) => {
  if (hasUnsavedEdits() && session.value.status === 'signedIn') event.preventDefault();
});

function updateEdits(code: string, update: (edits: Edits) => Edits): void {
  const all = new Map(unsaved.value);
  const edits = update(all.get(code) ?? {});
  if (Object.keys(edits).length === 0) all.delete(code);
  else all.set(code, edits);
  unsaved.set(all);
}

export function useHasEdits(code: string): boolean {
  return useStore(unsaved).has(code);
}

/** Edits a link. Concurrent changes to other fields are merged; for the same field, the user chooses. */
export function LinkForm({ link, isEditable }: { readonly link: Api.Link; readonly isEditable: boolean }): VNode {
  const { code } = link;
  const edits = useStore(unsaved).get(code) ?? {};
  // Saving returns a newer version before the page has refreshed.
  const [fetched, setFetched] = useState(link);
  const current = fetched.revision > link.revision ? fetched : link;
  const saved = editableDraft(current);
  const conflicts = conflictingFields(edits, saved);
  const isDirty = Object.keys(edits).length > 0;
  const { submit, isBusy, error } = useSubmit(async () => {
    if (!isDirty) return;
    const latest = await latestLink(code);
    setFetched(latest);
    if (conflictingFields(edits, editableDraft(latest)).length > 0) return;
    const changed = await saveLink(latest, changesOf(edits, latest));
    rememberCampaign(changed.url);
    setFetched(changed);
    updateEdits(code, () => ({}));
  });
  const form = useRef<HTMLFormElement>(null);
  const errors = useFieldErrors(form, isDirty ? error : undefined, draftFields);
  const draft = editedDraft(saved, edits);
  const change = (typed: Draft): void => {
    const next = withDefaultConfirmation(saved, draft, typed);
    for (const field of draftFields.filter((name) => next[name] !== draft[name])) {
      errors.onEdit(field);
      updateEdits(code, (all) => withEdit(all, saved, field, next[field]));
    }
  };
  const readOnly = !isEditable || isBusy;
  const bind = (field: DraftField): FieldProps => ({
    label: fieldLabels[field],
    value: draft[field],
    readOnly,
    error: errors.of(field),
    onChange: (value) => change(field === 'url' ? withUrl(draft, value) : { ...draft, [field]: value }),
  });
  // An edit of the campaign that changes no value still writes it to every destination.
  const tagAll = (): void => updateEdits(code, (all) => ({ ...all, utm: { from: saved.utm, to: saved.utm } }));
  const isUntagged = hasUntaggedDestination(current) && !destinationFields.some((field) => field in edits);
  const presets = usePresets();
  const discard = (): void => {
    clearUnfinished(form.current);
    updateEdits(code, () => ({}));
  };
  return (
    <form class="stack link-form" ref={form} onSubmit={submit}>
      {isUntagged && (
        <Notice tone="warn" action={isEditable && <Button onClick={tagAll}>Add to all destinations</Button>}>
          A rule, the fallback URL or the template lacks the UTM values of this link.
        </Notice>
      )}
      <BasicFields draft={draft} bind={bind} />
      <Disclosure title="Campaign" hint="Attribute clicks with UTM values" startsOpen={draft.utm !== ''}>
        <UtmFields draft={draft} onChange={change} presets={presets} readOnly={readOnly} />
      </Disclosure>
      <OptionFields bind={bind} code={code} link={current} />
      {isDirty && (
        <SaveBar code={code} saved={saved} draft={draft} error={errors.general}>
          <Button variant="quiet" onClick={discard}>
            Discard
          </Button>
          <Button variant="primary" disabled={!isEditable || conflicts.length > 0} isBusy={isBusy}>
            Save changes
          </Button>
        </SaveBar>
      )}
    </form>
  );
}

function BasicFields({
  draft,
  bind,
}: {
  readonly draft: Draft;
  readonly bind: (name: DraftField) => FieldProps;
}): VNode {
  const title = bind('title');
  const fill = async (): Promise<void> => {
    const fetched = await fetchTitle(draft.url);
    if (fetched === undefined) throw new Error('the destination has no title, or did not respond');
    title.onChange(fetched);
  };
  return (
    <div class="card stack">
      <Field {...bind('url')} type="url" required>
        <div class="badges">
          <CampaignChips url={withTypedCampaign(draft).utm} />
        </div>
      </Field>
      <div class="field-with-action">
        <Field {...title} />
        {nodeSettings.fetchesTitles && !title.readOnly && <Button onClick={fill}>Fetch title</Button>}
      </div>
      <div class="field-grid">
        <TagsField {...bind('tags')} />
        <LinkExpiryField {...bind('expiresAt')} />
      </div>
      <AttributeFields bind={bind} />
    </div>
  );
}

interface SaveBarProps {
  readonly code: string;
  readonly saved: Draft;
  readonly draft: Draft;
  readonly error: unknown;
  /** The buttons that discard and save. */
  readonly children: readonly VNode[];
}

function SaveBar({ code, saved, draft, error, children }: SaveBarProps): VNode {
  const removed = removedProtections(saved, draft);
  return (
    <div class="save-bar">
      {conflictingFields(unsaved.value.get(code) ?? {}, saved).map((field) => (
        <Conflict key={field} code={code} field={field} saved={saved} />
      ))}
      <ErrorNotice error={error} />
      <div class="actions">
        <p class={removed ? 'grow caution' : 'grow muted'} role="status">
          {removed ? `Saving removes ${removed}.` : 'Unsaved changes'}
        </p>
        {children}
      </div>
    </div>
  );
}

function Conflict({
  code,
  field,
  saved,
}: {
  readonly code: string;
  readonly field: DraftField;
  readonly saved: Draft;
}): VNode {
  const theirs = saved[field];
  return (
    <Notice tone="warn">
      <p>
        While you were editing, someone changed <strong>{fieldLabels[field]}</strong> to “
        <bdi>{displayValue(field, theirs)}</bdi>”.
      </p>
      <div class="actions">
        <Button onClick={() => updateEdits(code, (all) => withEdit(all, saved, field, theirs))}>Use theirs</Button>
        <Button onClick={() => updateEdits(code, (all) => ({ ...all, [field]: { ...all[field], from: theirs } }))}>
          Keep mine
        </Button>
      </div>
    </Notice>
  );
}
