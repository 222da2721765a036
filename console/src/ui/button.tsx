// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Icon } from './icon.tsx';
import type { IconName } from './icon.tsx';
import { reportFailure } from './toasts.ts';
import { checkFields } from './unfinished-input.ts';

interface ButtonProps {
  readonly variant?: 'primary' | 'danger' | 'quiet' | undefined;
  readonly icon?: IconName;
  /** Accessible name and tooltip, for a button whose text is missing or ambiguous. */
  readonly label?: string;
  readonly disabled?: boolean;
  readonly isBusy?: boolean;
  /** The handler uses the values of the form, so it runs only if all of its fields are valid, as a submission does. */
  readonly usesFields?: boolean;
  /** -1 for a button that arrow keys reach instead of Tab. */
  readonly tabIndex?: -1 | undefined;
  /** Without a handler, the button submits its form. It ignores clicks while a returned promise is pending. */
  readonly onClick?: () => unknown;
  readonly children?: ComponentChildren;
}

export function Button(props: ButtonProps): VNode {
  const { variant, icon, label, disabled, isBusy = false, usesFields = false, tabIndex, onClick, children } = props;
  const [isPending, setPending] = useState(false);
  const click = ({ currentTarget }: { readonly currentTarget: HTMLButtonElement }): void => {
    if (usesFields && !checkFields(currentTarget.form)) return;
    const result = isPending ? undefined : onClick?.();
    if (!(result instanceof Promise)) return;
    setPending(true);
    void result.catch(reportFailure).finally(() => setPending(false));
  };
  return (
    <button
      type={onClick === undefined ? 'submit' : 'button'}
      class={`button ${variant ?? ''} ${children === undefined ? 'square' : ''}`}
      aria-label={label}
      title={label}
      aria-busy={isBusy || isPending}
      disabled={disabled}
      tabIndex={tabIndex}
      onClick={click}
    >
      {icon && <Icon name={icon} />}
      {children}
    </button>
  );
}
