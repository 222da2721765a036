// SPDX-License-Identifier: Apache-2.0
// What the dialogs that edit the destinations of the selected links have in common.
import { examplesMax } from '@shortlink/client/link-examples.ts';
import { applyEdit, changedUrls } from '@shortlink/client/replace-destinations.ts';
import type { DestinationEdit } from '@shortlink/client/replace-destinations.ts';
import type { ComponentChildren, VNode } from 'preact';
import { ifUnchanged } from '../jobs/later-changes.ts';
import { runSteps } from '../jobs/run-steps.ts';
import type { Step } from '../jobs/run-steps.ts';
import { appliedUpdate } from '../jobs/unknown-outcomes.ts';
import type { ShownLink } from '../link/link-actions.ts';
import { api } from '../state/api.ts';
import { formatNumber, plural } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { readableUrl } from '../text/readable-url.ts';

export interface EditDialogProps {
  readonly links: readonly ShownLink[];
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** Returns the action of a dialog. The links come from one list, which may have shown them as unused. */
export function editAction(links: readonly ShownLink[], edits: readonly DestinationEdit[]) {
  return {
    label: edits.length === 0 ? 'Change links' : `Change ${plural(edits.length, 'link')}`,
    isDisabled: edits.length === 0,
    run: async (): Promise<void> => {
      void runSteps(
        'Changed',
        edits.map((edit) => stepOf(edit, links[0]?.unusedSince)),
      );
    },
  };
}

function stepOf(edit: DestinationEdit, unusedSince: string | undefined): Step {
  const { code, before, after } = edit;
  const revertStep = (undo: DestinationEdit): Step => ({
    code,
    run: async () => ifUnchanged(undo, async (revision) => applyEdit(api, { ...undo, revision })),
  });
  return {
    code,
    run: async () => revertStep(await applyEdit(api, edit, unusedSince)),
    findRevert: async () => {
      const link = await appliedUpdate(edit, after);
      return link && revertStep({ code, revision: link.revision, before: after, after: before });
    },
  };
}

export function EditExamples({ edits }: { readonly edits: readonly DestinationEdit[] }): VNode {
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
