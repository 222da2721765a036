// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Field } from '../ui/field.tsx';
import { Select } from '../ui/select.tsx';

interface LanguageFieldProps {
  /** The languages in which the domain has texts. */
  readonly used: readonly string[];
  readonly value: string;
  readonly onChange: (language: string) => void;
}

const suggested =
  'ar cs da de el en es fa fi fr he hi hu id it ja ko nb nl pl pt ro ru sv th tr uk ur vi zh-Hans zh-Hant'.split(' ');
const names = new Intl.DisplayNames('en', { type: 'language' });

/** Offers common languages by name, and any other by its tag. */
export function LanguageField({ used, value, onChange }: LanguageFieldProps): VNode {
  const [typed, setTyped] = useState<string>();
  const options = [...new Set([...used, ...suggested])]
    .map((tag) => [tag, `${names.of(tag)}${used.includes(tag) ? ' (edited)' : ''}`] as const)
    .toSorted(([, a], [, b]) => a.localeCompare(b));
  const select = (tag: string): void => {
    setTyped(tag === '' ? value : undefined);
    if (tag !== '') onChange(tag);
  };
  const type = (text: string): void => {
    setTyped(text);
    onChange(tagOf(text) ?? value);
  };
  return (
    <>
      <Select
        label="Language"
        options={[...options, ['', 'Another language…']]}
        value={typed === undefined ? value : ''}
        onChange={select}
      />
      {typed !== undefined && (
        <Field
          label="Language tag"
          hint={names.of(value)}
          error={tagOf(typed) === undefined ? 'Enter a tag such as sw or pt-BR.' : undefined}
          value={typed}
          onChange={type}
        />
      )}
    </>
  );
}

function tagOf(text: string): string | undefined {
  try {
    const { language, baseName } = new Intl.Locale(text.trim().replaceAll('_', '-'));
    return language.length <= 3 ? baseName : undefined;
  } catch {
    return undefined;
  }
}
