// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';

interface DateInputProps {
  readonly label: string;
  /** Like the limits, this is written as YYYY-MM-DD. */
  readonly value: string;
  readonly min: string;
  readonly max: string;
  readonly onChange: (date: string) => void;
}

/** A date without a visible label, which takes effect as soon as it is valid. Leaving the field discards an invalid one. */
export function DateInput({ label, value, min, max, onChange }: DateInputProps): VNode {
  return (
    <input
      type="date"
      aria-label={label}
      min={min}
      max={max}
      // Setting the value of the focused field would interrupt typing.
      ref={(input) => {
        if (input && input !== document.activeElement) input.value = value;
      }}
      // A date is reported at every digit of its year, so the ones that are still being typed are skipped.
      onChange={({ currentTarget: input }) => input.value !== '' && input.validity.valid && onChange(input.value)}
      onBlur={({ currentTarget: input }) => void (input.value = value)}
    />
  );
}
