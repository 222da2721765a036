// SPDX-License-Identifier: Apache-2.0
import { publicAttributeNames, publicAttributes } from '@shortlink/client/link-attributes.gen.ts';
import type { PublicAttributeName } from '@shortlink/client/link-attributes.gen.ts';
import type { VNode } from 'preact';
import { Field } from '../ui/field.tsx';
import type { FieldProps } from '../ui/field.tsx';

const furtherNames = publicAttributeNames.filter((name) => name !== 'title' && name !== 'tags');

/** Shows the descriptive attributes other than the title and the tags, which have their own controls. */
export function AttributeFields({ bind }: { readonly bind: (name: PublicAttributeName) => FieldProps }): VNode {
  return (
    <>
      {furtherNames.map((name) => (
        <Field key={name} {...bind(name)} {...(publicAttributes[name].kind === 'text' && { type: 'multiline' })} />
      ))}
    </>
  );
}
