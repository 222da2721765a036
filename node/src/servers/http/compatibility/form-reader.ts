// SPDX-License-Identifier: Apache-2.0
// Reads URL-encoded and multipart forms. A form can carry its own credential, so its sender is anonymous while it
// arrives. Its bytes therefore count as buffered input, whose largest holders are disconnected under pressure, and not
// as a reservation, with which stalled forms could keep other requests out.
import type { IncomingMessage } from 'node:http';
import { ServiceError } from '@shortlink/common/errors.ts';
import { bodyCost, copiesOfRequest } from '../../shared/body-cost.ts';
import { contentEncodingProblem, decodeBody } from '../../shared/body-encoding.ts';
import { anonymousBodyBytes } from '../../shared/pending-input.ts';
import { RequestBody } from '../../shared/request-body.ts';
import { noReservation } from '../../shared/request-memory.ts';
import type { RequestMemory } from '../../shared/request-memory.ts';
import { HttpError } from '../error-body.ts';
import { checkQueryEncoding } from '../router.ts';
import { bodyMaxBytes } from './exchange.ts';

const maxFields = 100;
/** The socket and the HTTP parser each make a copy, and the body's buffer doubles as it grows. */
const copiesWhileArriving = 4;

export class FormReader {
  readonly #memory: RequestMemory | undefined;

  constructor(memory: RequestMemory | undefined) {
    this.#memory = memory;
  }

  /**
   * Passes the form to `use` as URL-encoded text, and reserves its memory until that has finished.
   * @throws ServiceError malformed, overloaded or tooLarge, HttpError unsupportedMediaType
   */
  async read<T>(message: IncomingMessage, use: (form: string) => Promise<T>): Promise<T> {
    const problem = contentEncodingProblem(message.headers['content-encoding']);
    if (problem !== undefined) throw new HttpError('unsupportedMediaType', problem, { 'accept-encoding': 'identity' });
    const bytes = await this.#receive(message);
    const reservation = this.#memory?.reserve('form', { hasBody: true }) ?? noReservation;
    try {
      reservation.resize(bodyCost(bytes.length));
      return await use(await formText(bytes, message.headers['content-type']));
    } finally {
      reservation.release();
    }
  }

  async #receive(message: IncomingMessage): Promise<Uint8Array> {
    const resize = (costBytes: number): void => {
      const bytes = (costBytes / copiesOfRequest) * copiesWhileArriving;
      const addedBytes = bytes - (anonymousBodyBytes.get(message) ?? 0);
      anonymousBodyBytes.set(message, bytes);
      this.#memory?.input.charge(addedBytes);
    };
    try {
      return await new RequestBody(message, { ...noReservation, resize }).read(bodyMaxBytes);
    } finally {
      anonymousBodyBytes.delete(message);
    }
  }
}

/** Parses a query string or a URL-encoded form. @throws ServiceError malformed or tooLarge */
export function parseFields(text: string): URLSearchParams {
  checkFieldCount(text, /&/);
  checkQueryEncoding(text);
  return new URLSearchParams(text);
}

async function formText(bytes: Uint8Array, type = ''): Promise<string> {
  const text = decodeBody(bytes, type);
  if (text === '' || /^application\/x-www-form-urlencoded\b/i.test(type)) return text;
  if (!/^multipart\/form-data\b/i.test(type))
    throw new HttpError(
      'unsupportedMediaType',
      'Content-Type must be application/x-www-form-urlencoded or multipart/form-data',
    );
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
