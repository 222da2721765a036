// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useId, useRef, useState } from 'preact/hooks';
import { toLocalInput } from '../text/format.ts';
import { FieldNote } from './field.tsx';
import type { FieldProps } from './field.tsx';

/** Edits a local time in the form `YYYY-MM-DDTHH:mm`. A date without a time gets `defaultTime`, and a time without a date is today's. */
export function DateTimeField(props: FieldProps & { readonly defaultTime: string }): VNode {
  const { label, value, onChange, hint, error, readOnly, defaultTime, children } = props;
  const id = useId();
  // Inputs report an empty value while one of their parts is being typed, which must not reset the other input.
  const [typed, setTyped] = useState({ value: '', time: '' });
  const [date = '', savedTime = ''] = value.split('T');
  const time = typed.value === value ? typed.time : savedTime;
  const change = (newDate: string, newTime: string): void => {
    const next = newDate && `${newDate}T${newTime || defaultTime}`;
    setTyped({ value: next, time: newTime });
    onChange(next);
  };
  const dateInput = useRef<HTMLInputElement>(null);
  const isDateBlank = (): boolean => date === '' && dateInput.current?.validity.badInput === false;
  const changeTime = (newTime: string): void =>
    change(newTime !== '' && isDateBlank() ? toLocalInput(new Date().toISOString()).slice(0, 10) : date, newTime);
  // The time that remains of an erased date would look like a value.
  const leaveDate = (): void => {
    if (isDateBlank() && time !== '') change('', '');
  };
  const shared = { readOnly, 'aria-invalid': error !== undefined, 'aria-describedby': (error ?? hint) && `${id}-note` };
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <div class="date-time">
        <input
          ref={dateInput}
          id={id}
          type="date"
          max="9999-12-29"
          value={date}
          onInput={({ currentTarget }) => change(currentTarget.value, time || (currentTarget.value && defaultTime))}
          onBlur={leaveDate}
          {...shared}
        />
        <input
          type="time"
          aria-label={`${label} at`}
          value={time}
          onInput={({ currentTarget }) => changeTime(currentTarget.value)}
          {...shared}
        />
      </div>
      <FieldNote id={`${id}-note`} hint={hint} error={error} />
      {children}
    </div>
  );
}
