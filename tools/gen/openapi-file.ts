// SPDX-License-Identifier: Apache-2.0
import { openApiDocument } from '@shortlink/api/openapi.ts';
import { portableDocument } from '@shortlink/api/portable-schemas.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import type { Generated } from './base/generated.ts';

/** The document that nodes serve, for generating a client without a node. */
export function openApiFile(): Generated {
  return {
    path: 'api/openapi.json',
    text: `${JSON.stringify(portableDocument(openApiDocument(operations)), undefined, 2)}\n`,
  };
}
