// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { useStore } from '../state/store.ts';
import { usePageEvent } from '../state/use-page-event.ts';
import { Button } from './button.tsx';
import { Icon } from './icon.tsx';
import { toast } from './toasts.ts';
import { WithNames } from './with-names.tsx';

const visibleMs = 10_000;

/** Shows the current toast. Errors stay until dismissed; others stay while hovered or focused. */
export function Toaster(): VNode {
  const current = useStore(toast);
  const region = useRef<HTMLDivElement>(null);
  const dismiss = (): void => toast.set(undefined);
  const undo = (): void => {
    dismiss();
    void current?.undo?.();
  };
  usePageEvent('keydown', (event) => {
    if (event.key !== 'z' || !(event.ctrlKey || event.metaKey) || current?.undo === undefined) return;
    event.preventDefault();
    undo();
  });
  useEffect(() => {
    if (current === undefined || current.isError === true) return undefined;
    const timer = setInterval(() => {
      if (!region.current?.matches(':hover, :focus-within')) dismiss();
    }, visibleMs);
    return () => clearInterval(timer);
  }, [current]);
  return (
    <div class="toaster" role="status" aria-label="Notification" ref={region}>
      {current && (
        <div class="toast">
          <Icon name={current.isError ? 'alert' : 'check'} />
          <p>
            <WithNames text={current.text} />
          </p>
          {current.undo && (
            <Button icon="undo" onClick={undo}>
              Undo
            </Button>
          )}
          <Button variant="quiet" icon="close" label="Dismiss" onClick={dismiss} />
        </div>
      )}
    </div>
  );
}
