// SPDX-License-Identifier: Apache-2.0
// Reads the fields of a Shlink request. Like Shlink, it accepts a form, and parses any other body as JSON.
import { parseJsonBody, readBodyText } from '../request/body.ts';
import { bodyMaxBytes } from './exchange.ts';
import type { Exchange } from './exchange.ts';
import { formText, isForm, parseFields } from './form-reader.ts';
import { arrayOf } from './shlink-lists.ts';

export async function readFields({ body, message }: Exchange): Promise<unknown> {
  const text = await readBodyText(body, bodyMaxBytes);
  if (text === '') return {};
  // `curl -d` labels JSON as a form.
  if (isForm(message) && !/^\s*\{/.test(text)) return fieldsOfForm(parseFields(await formText(text, message)));
  return (await parseJsonBody(body, text)).value;
}

export function fieldsOfForm(form: URLSearchParams): object {
  // Without its subscript, a parameter such as deviceLongUrls[ios] is recognized and rejected.
  const fields = [...form]
    .filter(([name, value]) => value !== '' || !name.includes('['))
    .map(([name, value]) => [name.replace(/\[.*/s, ''), value === '' ? null : value] as const);
  const hasTags = [...form.keys()].some((name) => /^tags\b/.test(name));
  return { ...Object.fromEntries(fields), tags: hasTags ? arrayOf(form, 'tags') : undefined };
}
