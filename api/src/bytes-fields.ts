// SPDX-License-Identifier: Apache-2.0
// JSON carries bytes in one of two fields: `NAME` for UTF-8 text, or `NAMEBase64` for anything else.
import { ServiceError } from '@shortlink/common/errors.ts';

type BytesFields<Name extends string> = { readonly [Field in Name | `${Name}Base64`]?: string | undefined };

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function bytesFields(name: string, bytes: Uint8Array): Record<string, string> {
  try {
    return { [name]: decoder.decode(bytes) };
  } catch {
    return { [`${name}Base64`]: Buffer.from(bytes).toString('base64') };
  }
}

/** @throws ServiceError invalid */
export function bytesOf<Name extends string>(fields: BytesFields<NoInfer<Name>>, name: Name): Uint8Array {
  const base64Name = `${name}Base64` as const;
  const text: string | undefined = fields[name];
  const base64: string | undefined = fields[base64Name];
  if ((text === undefined) === (base64 === undefined))
    throw new ServiceError('invalid', `exactly one of ${name} and ${base64Name} is required`, { field: name });
  if (base64 === undefined) return Buffer.from(text ?? '', 'utf8');
  if (base64.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(base64)) return Buffer.from(base64, 'base64');
  throw new ServiceError('invalid', `${base64Name} must be padded Base64`, { field: base64Name });
}
