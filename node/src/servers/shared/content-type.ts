// SPDX-License-Identifier: Apache-2.0
// Normalizes and classifies the content types of streams.
import { MIMEType } from 'node:util';
import { isJson } from '@shortlink/common/data/json-type.ts';
import { ServiceError } from '@shortlink/common/errors.ts';

/** Returns the content type in the form that streams store. UTF-8 is the default charset and is omitted. */
export function contentTypeOf(header: string | undefined): string | undefined {
  if (header === undefined || header === '') return undefined;
  try {
    const type = new MIMEType(header);
    if (type.params.get('charset')?.toLowerCase() === 'utf-8') type.params.delete('charset');
    return type.toString();
  } catch {
    throw new ServiceError(
      'invalid',
      `content type "${header.slice(0, 100)}" is invalid; use type/subtype, such as text/plain`,
      { field: 'content-type' },
    );
  }
}

/** Whether messages are sent in server-sent events as text rather than base64. */
export function isText(contentType: string): boolean {
  return contentType.startsWith('text/') || isJson(contentType);
}
