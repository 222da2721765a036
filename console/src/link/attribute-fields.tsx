// SPDX-License-Identifier: Apache-2.0
import { publicAttributeNames, publicAttributes } from '@shortlink/client/link-attributes.gen.ts';
import type { PublicAttributeName } from '@shortlink/client/link-attributes.gen.ts';
import type { VNode } from 'preact';
import { Field } from '../ui/field.tsx';
import type { FieldProps } from '../ui/field.tsx';
import { cardFieldNames } from './card-fields.tsx';

const ownControls: readonly PublicAttributeName[] = ['title', 'tags', 'externalId', ...cardFieldNames];
const furtherNames = publicAttributeNames.filter((name) => !ownControls.includes(name));

/** Shows the descriptive attributes that do not have their own controls. */
export function AttributeFields({ bind }: { readonly bind: (name: PublicAttributeName) => FieldProps }): VNode {
  return (
    <>
      {furtherNames.map((name) => (
        <Field key={name} {...bind(name)} {...(publicAttributes[name].kind === 'text' && { type: 'multiline' })} />
      ))}
    </>
  );
}
