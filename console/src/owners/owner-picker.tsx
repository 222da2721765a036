// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Field } from '../ui/field.tsx';
import { Select } from '../ui/select.tsx';
import { Notice } from '../ui/states.tsx';
import type { Owner } from './use-owners.ts';

interface OwnerPickerProps {
  readonly label: string;
  /** The text of the empty value. */
  readonly emptyText?: string;
  readonly owners: readonly Owner[];
  /** Offers a field for a creator ID that is not among `owners`. */
  readonly allowsOther: boolean;
  /** A creator ID, or an empty string until one is chosen. */
  readonly value: string;
  readonly onChange: (creatorId: string) => void;
}

export function OwnerPicker(props: OwnerPickerProps): VNode {
  const { label, emptyText = 'Choose…', owners, allowsOther, value, onChange } = props;
  const [isOther, setOther] = useState(false);
  const isListed = isOther || value === '' || owners.some((owner) => owner.value === value);
  const options: (readonly [string | null, string])[] = [
    ['', emptyText],
    ...owners.map((owner) => [owner.value, owner.text] as const),
    ...(isListed ? [] : [[value, value] as const]),
    ...(allowsOther ? [[null, 'Another creator ID…'] as const] : []),
  ];
  const choose = (choice: string | null): void => {
    setOther(choice === null);
    onChange(choice ?? '');
  };
  return (
    <>
      <Select label={label} options={options} value={isOther ? null : value} onChange={choose} />
      {owners.some((owner) => owner.value === value && owner.lacksAccess) && (
        <Notice tone="warn">
          This person cannot sign in, so only editors and administrators can manage their links.
        </Notice>
      )}
      {isOther && <Field label={`${label}: creator ID`} required value={value} onChange={onChange} />}
    </>
  );
}
