// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { session } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { useSubmit } from '../state/use-submit.ts';
import { Button } from './button.tsx';
import { ErrorNotice } from './states.tsx';

interface DialogProps {
  readonly title: string;
  /** The dialog closes when the action succeeds. Without an action it only has a Done button. */
  readonly action?: {
    readonly label: string;
    readonly isDangerous?: boolean;
    readonly isDisabled?: boolean;
    /** The action leads to a further step, so `onClose` is not called. */
    readonly hasNextStep?: boolean;
    readonly run: () => Promise<unknown>;
  };
  /** The content has the primary button, so Done is an ordinary one. */
  readonly hasPrimaryButton?: boolean;
  /** Escape then asks before it closes the dialog. */
  readonly hasUnsavedChanges?: boolean;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** A modal form. The native element traps and restores focus, and closes on Escape. */
export function Dialog({ title, action, hasPrimaryButton, hasUnsavedChanges, onClose, children }: DialogProps): VNode {
  const ref = useRef<HTMLDialogElement>(null);
  const { status } = useStore(session);
  useLayoutEffect(() => {
    const dialog = ref.current;
    // An open modal would block the sign-in page.
    if (status === 'signedIn') dialog?.showModal();
    return () => dialog?.close();
  }, [status]);
  const { submit, isBusy, error } = useSubmit(async () => {
    await action?.run();
    if (action?.hasNextStep !== true) onClose();
  });
  const keepOpen = (event: Event): void => {
    // Browsers do not let a page prevent the second Escape in a row.
    if (event.cancelable) event.preventDefault();
    else requestAnimationFrame(() => ref.current?.showModal());
  };
  const cancel = (event: Event): void => {
    // The `cancel` event of a file picker bubbles up to the dialog.
    if (event.target !== ref.current) return;
    // Closing would not stop a running action, but would hide its error.
    if (isBusy && event.cancelable) event.preventDefault();
    else if (hasUnsavedChanges && !confirm('Discard your unsaved changes?')) keepOpen(event);
    else onClose();
  };
  return (
    <dialog ref={ref} aria-label={title} onCancel={cancel}>
      <form class="stack" noValidate={action === undefined} onSubmit={submit}>
        <h2>{title}</h2>
        {children}
        <ErrorNotice error={error} />
        <div class="actions">
          {action && (
            <Button disabled={isBusy} onClick={onClose}>
              Cancel
            </Button>
          )}
          <Button
            variant={action?.isDangerous ? 'danger' : hasPrimaryButton ? undefined : 'primary'}
            isBusy={isBusy}
            disabled={action?.isDisabled === true}
          >
            {action?.label ?? 'Done'}
          </Button>
        </div>
      </form>
    </dialog>
  );
}
