// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useId } from 'preact/hooks';
import { FieldNote } from './field.tsx';
import type { FieldProps } from './field.tsx';
import { Icon } from './icon.tsx';

interface SelectProps<Value> {
  readonly label: string;
  readonly value: Value;
  readonly options: readonly (readonly [value: Value, text: string])[];
  readonly onChange: (value: Value) => void;
  readonly readOnly?: boolean;
}

export function Select<Value>({
  label,
  hint,
  error,
  ...control
}: SelectProps<Value> & Pick<FieldProps, 'hint' | 'error'>): VNode {
  const id = useId();
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <Control
        id={id}
        aria-invalid={error !== undefined}
        aria-describedby={(error ?? hint) && `${id}-note`}
        {...control}
      />
      <FieldNote id={`${id}-note`} hint={hint} error={error} />
    </div>
  );
}

/** A select without a visible label, for toolbars. It is highlighted while it narrows a list. */
export function ToolbarSelect({
  label,
  isActive,
  ...control
}: SelectProps<string> & { readonly isActive?: boolean }): VNode {
  return <Control aria-label={label} data-active={isActive} {...control} />;
}

function Control<Value>({
  value,
  options,
  onChange,
  readOnly = false,
  ...attributes
}: Omit<SelectProps<Value>, 'label'> & { readonly id?: string }): VNode {
  return (
    <div class="select">
      <select
        {...attributes}
        disabled={readOnly}
        value={options.findIndex(([one]) => one === value)}
        onChange={(event) => onChange(options[event.currentTarget.selectedIndex]?.[0] as Value)}
      >
        {options.map(([, text], i) => (
          <option key={i} value={i}>
            {text}
          </option>
        ))}
      </select>
      <Icon name="down" />
    </div>
  );
}
