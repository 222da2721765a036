// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { FieldNote } from './field.tsx';
import type { FieldProps } from './field.tsx';

function colorOf(text: string): string | undefined {
  const digits = /^\s*#?([\da-f]{6}|[\da-f]{3})\s*$/i.exec(text)?.[1]?.toLowerCase();
  return digits && `#${digits.length === 3 ? digits.replaceAll(/./g, '$&$&') : digits}`;
}

/** A color picker beside its hexadecimal value, which is how brand colors are given. `value` is `#rrggbb`. */
export function ColorField({ label, value, onChange }: FieldProps): VNode {
  const id = useId();
  const [typed, setTyped] = useState<string>();
  const [hasLeft, setLeft] = useState(false);
  const input = useRef<HTMLInputElement>(null);
  const problem = typed?.trim() && colorOf(typed) === undefined ? 'Enter a color such as #0a7d55.' : '';
  const error = hasLeft && problem !== '' ? problem : undefined;
  useLayoutEffect(() => input.current?.setCustomValidity(problem), [problem]);
  // A color that is set in another way, as with the picker, replaces the text.
  useLayoutEffect(() => {
    if (input.current !== document.activeElement) setTyped(undefined);
  }, [value]);
  const type = (text: string): void => {
    setTyped(text);
    setLeft(false);
    const color = colorOf(text);
    if (color !== undefined) onChange(color);
  };
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <div class="color">
        <input
          type="color"
          aria-label={`${label} picker`}
          value={value}
          onInput={(event) => onChange(event.currentTarget.value)}
        />
        <input
          ref={input}
          id={id}
          type="text"
          autocomplete="off"
          spellcheck={false}
          aria-invalid={error !== undefined}
          aria-describedby={error && `${id}-note`}
          value={typed ?? value}
          onInput={(event) => type(event.currentTarget.value)}
          onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
          onBlur={() => (problem === '' ? setTyped(undefined) : setLeft(true))}
        />
      </div>
      <FieldNote id={`${id}-note`} error={error} />
    </div>
  );
}
