// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useId, useRef, useState } from 'preact/hooks';
import { errorText } from '../text/error-text.ts';
import { Button } from './button.tsx';
import { FieldNote } from './field.tsx';

interface LogoFieldProps {
  readonly hasLogo: boolean;
  /** Converts the chosen file to the stored form. */
  readonly read: (file: File) => Promise<string>;
  readonly onChange: (logo: string) => void;
}

export function LogoField({ hasLogo, read, onChange }: LogoFieldProps): VNode {
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  const [error, setError] = useState<string>();
  const load = async (picker: HTMLInputElement): Promise<void> => {
    const file = picker.files?.[0];
    // Choosing the same file again must fire another event.
    picker.value = '';
    setError(undefined);
    if (file !== undefined) onChange(await read(file));
  };
  return (
    <div class="field">
      <label for={id}>Logo</label>
      <input
        ref={input}
        id={id}
        type="file"
        accept="image/svg+xml,image/png,image/jpeg,image/webp"
        hidden
        onChange={(event) => void load(event.currentTarget).catch((cause: unknown) => setError(errorText(cause)))}
      />
      <div class="badges">
        <Button
          {...(!hasLogo && { icon: 'upload' })}
          label={hasLogo ? 'Replace logo' : 'Choose a logo'}
          onClick={() => input.current?.click()}
        >
          {hasLogo ? 'Replace' : 'Choose'}
        </Button>
        {hasLogo && <Button icon="trash" label="Remove logo" onClick={() => onChange('')} />}
      </div>
      <FieldNote hint="SVG, PNG, JPEG or WebP" error={error} />
    </div>
  );
}
