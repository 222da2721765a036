// SPDX-License-Identifier: Apache-2.0
// Defines the JSON Schemas of keys in the HTTP API.
import { limits } from '@shortlink/common/limits.ts';
import { list, object, ref, text, whole } from './schema-parts.ts';

export const revision = {
  type: 'integer',
  minimum: 0,
  description: 'Grows with each change; the ETag contains it.',
} as const;
export const base64 = {
  type: 'string',
  contentEncoding: 'base64',
  description: 'Instead of a text where it is no UTF-8.',
} as const;

const key = {
  key: text,
  keyBase64: base64,
  value: text,
  valueBase64: base64,
  createRevision: revision,
  revision,
  version: { type: 'integer', minimum: 1, description: 'Starts at 1 and grows by one with each put.' },
};

export const keySchemas = {
  Key: object(key, ['createRevision', 'revision', 'version']),
  NewValue: { ...object({ value: text, valueBase64: base64 }, []), minProperties: 1, maxProperties: 1 },
  KeyWritten: whole({ revision, existed: { type: 'boolean', description: 'Whether the key existed before.' } }),
  KeyPage: whole({
    keys: list(ref('Key'), limits.rangePageMaxRows),
    cursor: {
      type: ['string', 'null'],
      description: 'For the next page; null at the end. Earlier pages may be short or empty.',
    },
  }),
} as const;
