// SPDX-License-Identifier: Apache-2.0
// Replaces a host or URL prefix in the destinations of the selected links, with a preview that follows the input.
import { destinationHosts } from '@shortlink/client/replace-destinations.ts';
import type { VNode } from 'preact';
import { useId, useMemo, useState } from 'preact/hooks';
import { Checkbox } from '../ui/checkbox.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { editAction, EditExamples } from './destination-edits.tsx';
import type { EditDialogProps } from './destination-edits.tsx';
import { planOf } from './replace-plan.ts';

const suggestionsMax = 20;

export function ReplaceDialog({ links, onClose, children }: EditDialogProps): VNode {
  const hosts = useMemo(() => destinationHosts(links).slice(0, suggestionsMax), [links]);
  const hostsId = useId();
  const [from, setFrom] = useState(hosts[0] ?? '');
  const [to, setTo] = useState('');
  const [includesVariant, setIncludesVariant] = useState(false);
  const { edits, summary, wwwVariant } = useMemo(
    () => planOf(links, from, to, includesVariant),
    [links, from, to, includesVariant],
  );
  return (
    <Dialog title="Replace in destinations" action={editAction(links, edits)} onClose={onClose}>
      <Field
        label="Old address"
        hint="A host, optionally with a path. Subdomains do not match."
        list={hostsId}
        value={from}
        onChange={setFrom}
      />
      <datalist id={hostsId}>
        {hosts.map((host) => (
          <option key={host} value={host} />
        ))}
      </datalist>
      <Field label="New address" hint="The rest of each URL is kept." autofocus value={to} onChange={setTo} />
      {wwwVariant !== undefined && (
        <Checkbox label={`Also replace ${wwwVariant}`} checked={includesVariant} onChange={setIncludesVariant} />
      )}
      <p class="muted" aria-live="polite">
        {summary}
      </p>
      {edits.length > 0 && <EditExamples edits={edits} />}
      {children}
    </Dialog>
  );
}
