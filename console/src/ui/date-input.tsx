// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useId, useLayoutEffect, useState } from 'preact/hooks';
import { FieldNote } from './field.tsx';

interface DateInputProps {
  readonly label: string;
  /** Like the limits, this is written as YYYY-MM-DD. */
  readonly value: string;
  readonly min: string;
  readonly max: string;
  readonly onChange: (date: string) => void;
}

/** A date without a visible label, which takes effect as soon as it is valid. Leaving an invalid one shows why it has not. */
export function DateInput({ label, value, min, max, onChange }: DateInputProps): VNode {
  const id = useId();
  const [error, setError] = useState<string>();
  useLayoutEffect(() => setError(undefined), [value]);
  return (
    <>
      <input
        type="date"
        aria-label={label}
        aria-invalid={error !== undefined}
        aria-describedby={error && id}
        min={min}
        max={max}
        // Setting the value of the focused field would interrupt typing.
        ref={(input) => {
          if (input && input !== document.activeElement && error === undefined) input.value = value;
        }}
        // A date is reported at every digit of its year, so the ones that are still being typed are skipped.
        onChange={({ currentTarget: input }) => input.value !== '' && input.validity.valid && onChange(input.value)}
        onBlur={({ currentTarget: input }) => {
          setError(input.validationMessage || undefined);
          if (input.validity.valid) input.value = value;
        }}
      />
      <FieldNote id={id} error={error} />
    </>
  );
}
