// SPDX-License-Identifier: Apache-2.0
// Derives the schemas of a link's optional fields from their table.
import { publicAttributes, maxLabels } from '@shortlink/common/links/link-attributes.ts';
import type {
  LinkAttributeChanges,
  LinkAttributes,
  PublicAttributeName,
} from '@shortlink/common/links/link-attributes.ts';
import { z } from 'zod';
import { boundedArray } from './schemas.ts';

type Shape<Fields> = { readonly [Name in keyof Fields & PublicAttributeName]: z.ZodOptional<z.ZodType<Fields[Name]>> };

function shapeOf<Fields>(wrap: (schema: z.ZodType) => z.ZodType): Shape<Fields> {
  const entries = Object.entries(publicAttributes).map(([name, { kind, maxBytes, description }]) => {
    const text = z.string().meta({ maxLength: maxBytes });
    return [name, wrap(kind === 'labels' ? boundedArray(text, maxLabels) : text).describe(description)];
  });
  return Object.fromEntries(entries) as Shape<Fields>;
}

/** Responses omit unset attributes. */
export const attributeFields = shapeOf<LinkAttributes>((schema) => schema.optional());

/** In requests, null is the same as an empty value. */
export const attributeChangeFields = shapeOf<LinkAttributeChanges>((schema) => schema.nullish());
