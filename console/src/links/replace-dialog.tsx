// SPDX-License-Identifier: Apache-2.0
// Replaces a host or URL prefix in the destinations of the selected links, with a preview that follows the input.
import type { Api } from '@shortlink/client';
import { examplesMax } from '@shortlink/client/link-examples.ts';
import { applyEdit, changedUrls, destinationHosts } from '@shortlink/client/replace-destinations.ts';
import type { DestinationEdit } from '@shortlink/client/replace-destinations.ts';
import type { ComponentChildren, VNode } from 'preact';
import { useId, useMemo, useState } from 'preact/hooks';
import { runSteps } from '../jobs/run-steps.ts';
import type { Step } from '../jobs/run-steps.ts';
import { appliedUpdate } from '../jobs/unknown-outcomes.ts';
import { api } from '../state/api.ts';
import { formatNumber, plural } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { readableUrl } from '../text/readable-url.ts';
import { Checkbox } from '../ui/checkbox.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { planOf } from './replace-plan.ts';
import type { Plan } from './replace-plan.ts';

interface ReplaceProps {
  readonly links: readonly Api.Link[];
  readonly onStart: () => void;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

const suggestionsMax = 20;

export function ReplaceDialog({ links, onStart, onClose, children }: ReplaceProps): VNode {
  const hosts = useMemo(() => destinationHosts(links).slice(0, suggestionsMax), [links]);
  const hostsId = useId();
  const [from, setFrom] = useState(hosts[0] ?? '');
  const [to, setTo] = useState('');
  const [includesVariant, setIncludesVariant] = useState(false);
  const { edits, summary, wwwVariant } = useMemo(
    () => planOf(links, from, to, includesVariant),
    [links, from, to, includesVariant],
  );
  const action = {
    label: edits.length === 0 ? 'Change links' : `Change ${plural(edits.length, 'link')}`,
    isDisabled: edits.length === 0,
    run: async () => {
      onStart();
      void runSteps('Changed', edits.map(stepOf));
    },
  };
  return (
    <Dialog title="Replace in destinations" action={action} onClose={onClose}>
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

function stepOf(edit: DestinationEdit): Step {
  const { code, before, after } = edit;
  const revertStep = (undo: DestinationEdit): Step => ({
    code,
    run: async () => applyEdit(api, undo).then(() => undefined),
  });
  return {
    code,
    run: async () => revertStep(await applyEdit(api, edit)),
    findRevert: async () => {
      const link = await appliedUpdate(edit, after);
      return link && revertStep({ code, revision: link.revision, before: after, after: before });
    },
  };
}

function EditExamples({ edits }: Pick<Plan, 'edits'>): VNode {
  return (
    <ul class="link-examples url-changes" aria-label="Affected links" tabIndex={0}>
      {edits.slice(0, examplesMax).map((edit) => (
        <li key={edit.code}>
          <strong class="truncate">{linkName(edit.code)}</strong>
          {changedUrls(edit).map(({ before, after }, i) => (
            <div key={i}>
              <del class="muted">{readableUrl(before)}</del>
              <ins>{readableUrl(after)}</ins>
            </div>
          ))}
        </li>
      ))}
      {edits.length > examplesMax && <li class="muted">and {formatNumber(edits.length - examplesMax)} more</li>}
    </ul>
  );
}
