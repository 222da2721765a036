// SPDX-License-Identifier: Apache-2.0
// Reads URL-encoded and multipart forms. A form can carry its own credential, so its sender is anonymous while it
// arrives. The limit on anonymous connections therefore covers its bytes, and not a reservation, with which stalled
// forms could keep other requests out.
import type { IncomingMessage } from 'node:http';
import { ServiceError } from '@shortlink/common/errors.ts';
import { bodyCost } from '../../memory/body-cost.ts';
import { noReservation } from '../../memory/request-memory.ts';
import { contentEncodingProblem, decodeBody } from '../../shared/body-encoding.ts';
import { HttpError } from '../../shared/error-body.ts';
import { checkQueryEncoding } from '../request/router.ts';
import { bodyMaxBytes } from './exchange.ts';
import type { Exchange } from './exchange.ts';

const maxFields = 100;

/**
 * Passes the form to `use` as URL-encoded text, and reserves its memory until that has finished.
 * @throws ServiceError malformed, overloaded or tooLarge, HttpError requestTimeout or unsupportedMediaType
 */
export async function readForm<T>(
  { message, body, services }: Exchange,
  use: (form: string) => Promise<T>,
): Promise<T> {
  const problem = contentEncodingProblem(message.headers['content-encoding']);
  if (problem !== undefined) throw new HttpError('unsupportedMediaType', problem, { 'accept-encoding': 'identity' });
  const bytes = await body.read(bodyMaxBytes);
  const { memory, timeoutMs } = services;
  const reservation = memory?.reserve('form', { hasBody: true, timeoutMs }) ?? noReservation;
  try {
    reservation.checkSize(bodyCost(bytes.length));
    await reservation.acquire(bodyCost(bytes.length));
    return await use(await formText(decodeBody(bytes, message.headers['content-type']), message));
  } finally {
    reservation.release();
  }
}

/** Parses a query string or a URL-encoded form. @throws ServiceError malformed or tooLarge */
export function parseFields(text: string): URLSearchParams {
  checkFieldCount(text, /&/);
  checkQueryEncoding(text);
  return new URLSearchParams(text);
}

export function isForm({ headers }: IncomingMessage): boolean {
  return /^(?:application\/x-www-form-urlencoded|multipart\/form-data)\b/i.test(headers['content-type'] ?? '');
}

/** Returns the body of a form as URL-encoded text. @throws ServiceError malformed or tooLarge */
export async function formText(text: string, { headers }: IncomingMessage): Promise<string> {
  const { 'content-type': type = '' } = headers;
  if (text === '' || !/^multipart\//i.test(type)) return text;
  checkFieldCount(text, /\r\n--/);
  const parts = await new Response(text, { headers: { 'content-type': type } }).formData().catch(() => {
    throw new ServiceError(
      'malformed',
      'the request body is not valid multipart/form-data with the boundary in Content-Type',
    );
  });
  const form = new URLSearchParams();
  for (const [name, value] of parts) form.append(name, typeof value === 'string' ? value : await value.text());
  return form.toString();
}

function checkFieldCount(text: string, separator: RegExp): void {
  if (text.split(separator, maxFields + 1).length > maxFields)
    throw new ServiceError('tooLarge', `the request has too many parameters; the limit is ${maxFields}`);
}
