// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { fieldLabels } from '../text/field-labels.ts';
import type { FieldProps } from '../ui/field.tsx';
import { Select } from '../ui/select.tsx';
import { draftFields } from './draft.ts';

const statuses = [
  ['', 'Default'],
  ['301', '301 Moved Permanently'],
  ['302', '302 Found'],
  ['303', '303 See Other'],
  ['307', '307 Temporary Redirect'],
  ['308', '308 Permanent Redirect'],
] as const;

export function StatusField({ error, ...field }: FieldProps): VNode {
  const hint = 'Only for links without rules, path forwarding or restrictions.';
  return <Select<string> {...field} options={statuses} hint={hint} error={error?.replaceAll(/\w+/g, withLabel)} />;
}

/** The server names conflicting fields as the API does. */
function withLabel(word: string): string {
  const name = draftFields.find((one) => one.toLowerCase() === word.toLowerCase());
  return name === undefined ? word : `“${fieldLabels[name]}”`;
}
