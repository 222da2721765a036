// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { FieldNote } from './field.tsx';
import type { FieldProps } from './field.tsx';

interface CheckboxProps extends Pick<FieldProps, 'label' | 'hint' | 'error' | 'readOnly'> {
  readonly checked: boolean;
  readonly onChange: (checked: boolean) => void;
}

export function Checkbox({ label, hint, checked, error, readOnly, onChange }: CheckboxProps): VNode {
  return (
    <label class="check">
      <input
        type="checkbox"
        checked={checked}
        disabled={readOnly}
        onChange={(event) => onChange(event.currentTarget.checked)}
      />
      <span>
        {label} <span class="muted">{hint}</span>
        <FieldNote error={error} />
      </span>
    </label>
  );
}
