// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren, VNode } from 'preact';
import { useId } from 'preact/hooks';
import { WrappingInput } from './wrapping-input.tsx';

export interface FieldProps {
  readonly label: string;
  readonly value: string;
  readonly onChange: (value: string) => void;
  /** A `url` field wraps its text. */
  readonly type?: 'password' | 'multiline' | 'count' | 'url';
  readonly hint?: string | undefined;
  /** Replaces the hint, and marks the field as invalid. */
  readonly error?: string | undefined;
  readonly placeholder?: string | undefined;
  /** The ID of a `datalist` with suggestions. */
  readonly list?: string;
  /** The largest value of a `count` field. */
  readonly max?: number;
  readonly required?: boolean;
  readonly readOnly?: boolean;
  readonly autofocus?: boolean;
  readonly isInvalid?: boolean;
  /** Shown under the input. */
  readonly children?: ComponentChildren;
}

/** For the browser, spaces would fill a required field. */
const notBlank = { pattern: '\\s*\\S.*' };

/** A labeled input with an optional hint. */
export function Field({ label, onChange, type, hint, error, isInvalid, children, ...attributes }: FieldProps): VNode {
  const id = useId();
  const control = {
    ...attributes,
    id,
    'aria-invalid': error === undefined ? isInvalid : true,
    'aria-describedby': (error ?? hint) && `${id}-note`,
    onInput: (event: { currentTarget: { value: string } }) => onChange(event.currentTarget.value),
  };
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {type === 'count' && <input type="number" min={1} step={1} {...control} />}
      {type === undefined && (
        <input
          type="text"
          dir="auto"
          autocomplete="off"
          autocapitalize="off"
          {...(attributes.required && notBlank)}
          {...control}
        />
      )}
      {type === 'password' && <input type={type} autocomplete="current-password" {...control} />}

      {type === 'multiline' && <textarea rows={3} dir="auto" {...control} />}
      {type === 'url' && <WrappingInput {...control} />}
      <FieldNote id={`${id}-note`} hint={hint} error={error} />
      {children}
    </div>
  );
}

export function FieldNote({
  id,
  hint,
  error,
}: Pick<FieldProps, 'hint' | 'error'> & { readonly id?: string }): VNode | null {
  if (error === undefined) return hint ? <small id={id}>{hint}</small> : null;
  return (
    <small key="error" id={id} class="field-error" role="alert">
      {error}
    </small>
  );
}
