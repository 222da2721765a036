// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useId } from 'preact/hooks';

export interface FieldProps {
  readonly label: string;
  readonly value: string;
  readonly onChange: (value: string) => void;
  readonly type?: 'password' | 'datetime-local' | 'multiline' | 'count';
  readonly hint?: string;
  readonly placeholder?: string;
  readonly required?: boolean;
  readonly readOnly?: boolean;
  readonly autofocus?: boolean;
  readonly isInvalid?: boolean;
}

/** A labeled input with an optional hint. */
export function Field({ label, onChange, type, hint, isInvalid, ...attributes }: FieldProps): VNode {
  const id = useId();
  const control = {
    ...attributes,
    id,
    'aria-invalid': isInvalid,
    'aria-describedby': hint && `${id}-hint`,
    onInput: (event: { currentTarget: { value: string } }) => onChange(event.currentTarget.value),
  };
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {type === 'count' && <input type="number" min={1} step={1} {...control} />}
      {type === undefined && <input type="text" autocomplete="off" autocapitalize="off" {...control} />}
      {type === 'password' && <input type={type} autocomplete="current-password" {...control} />}
      {type === 'datetime-local' && <input type={type} max="9999-12-30T00:00" {...control} />}
      {type === 'multiline' && <textarea rows={3} {...control} />}
      {hint && <small id={`${id}-hint`}>{hint}</small>}
    </div>
  );
}
