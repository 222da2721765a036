// SPDX-License-Identifier: Apache-2.0
// The protocol of the YOURLS API: its parameters, credentials, formats and errors.
import { ServiceError } from '@shortlink/common/errors.ts';
import { shorten } from '@shortlink/common/text/truncate.ts';
import { HttpError, problemResponse } from '../../shared/error-body.ts';
import { requestTarget } from '../../shared/request-target.ts';
import type { ApiResponse } from '../request/invoke.ts';
import type { Exchange } from './exchange.ts';
import { isForm, parseFields, readForm } from './form-reader.ts';
import { hasKind } from './link-calls.ts';
import { yourlsActions } from './yourls-actions.ts';
import type { Fields, YourlsResult } from './yourls-actions.ts';
import { keyOfSignature } from './yourls-signatures.ts';

export const yourlsMethods: readonly string[] = ['GET', 'POST'];
/** An error can quote the input of an anonymous caller, and its response has no reservation. */
const messageMaxBytes = 1024;

export async function serveYourls(exchange: Exchange): Promise<ApiResponse> {
  const { message } = exchange;
  const fields = new Map<string, string>();
  const add = (encoded: string): void => {
    // The format is read first, because it also applies to an error in another parameter.
    const format = /(?:^|&)format(?:=(\w*)|&|$)/.exec(encoded);
    // Unlike other parameters, an empty format differs from a missing one: YOURLS treats it as `simple`.
    if (format !== null) fields.set('format', format[1] ?? '');
    for (const [name, value] of parseFields(encoded)) if (value.trim() !== '') fields.set(name, value.trim());
    // A script with a caller's choice of callback would defeat the Content-Security-Policy of the console.
    if (fields.get('format') === 'jsonp') throw new ServiceError('invalid', 'JSONP is not supported; use format=json');
  };
  const run = async (): Promise<ApiResponse> => {
    add(requestTarget(message.url ?? '').query);
    if (!yourlsMethods.includes(message.method ?? ''))
      throw new HttpError('methodNotAllowed', 'use GET or POST', { allow: yourlsMethods.join(', ') });
    // PHP ignores any other body.
    const hasForm = message.method === 'POST' && isForm(message);
    const isKeyInBody = hasForm && !fields.has('signature') && !fields.has('password');
    if (!isKeyInBody) await exchange.authenticate(keyOf(exchange, fields));
    if (!hasForm) return runAction(exchange, fields);
    return readForm(exchange, async (form) => {
      add(form);
      if (isKeyInBody) await exchange.authenticate(keyOf(exchange, fields));
      return runAction(exchange, fields);
    });
  };
  return exchange.respond(run(), (error) => errorResponse(error, fields));
}

function keyOf({ services }: Exchange, fields: Fields): string | undefined {
  const signature = fields.get('signature');
  const timestamp = fields.get('timestamp');
  if (signature === undefined) return fields.get('password');
  if (timestamp === undefined || !services.authenticator.isConfigured) return signature;
  return keyOfSignature(services.yourlsSignatures?.value ?? [], signature, timestamp, services.clock.nowMs());
}

async function runAction(exchange: Exchange, fields: Fields): Promise<ApiResponse> {
  const name = fields.get('action') ?? '';
  const action = yourlsActions.get(name);
  if (action === undefined)
    throw new ServiceError(
      'invalid',
      `unknown or missing "action" parameter; use one of ${[...yourlsActions.keys()].join(', ')}`,
    );
  await exchange.admit(`YOURLS ${name}`);
  return responseOf(await action(exchange, fields), fields);
}

function errorResponse(error: unknown, fields: Fields): ApiResponse {
  const { status, code, detail } = describe(error);
  const message = `Error: ${shorten(detail, messageMaxBytes)}`;
  const body = { status: 'fail', code, message, errorCode: String(status), statusCode: String(status) };
  const response = responseOf({ status, body, simple: simpleError(status, message, fields) }, fields);
  return { ...response, headers: { ...problemResponse(error).headers, ...response.headers } };
}

/** A failed create has no text, so that a script cannot mistake it for the short URL. */
function simpleError(status: number, message: string, fields: Fields): string {
  if (status === 404) return 'not found';
  return fields.get('action') === 'shorturl' && status !== 403 && fields.get('format') !== 'jsonp' ? '' : message;
}

function describe(error: unknown): { readonly status: number; readonly code: string; readonly detail: string } {
  const { status, detail, field, reason } = problemResponse(error).body;
  if (hasKind(error, 'unauthenticated'))
    return {
      status: 403,
      code: 'error:auth',
      detail: 'the signature or password must be an API key that has not expired or been revoked',
    };
  if (hasKind(error, 'notFound', 'gone')) return { status: 404, code: 'error:notfound', detail: 'short URL not found' };
  if (hasKind(error, 'conflict') || field === 'code') return { status: 400, code: 'error:keyword', detail };
  if (field === 'url') return { status: 400, code: reason === 'ownHost' ? 'error:noloop' : 'error:nourl', detail };
  if (status === 403) return { status, code: 'error:auth', detail };
  return { status: status === 422 ? 400 : status, code: status < 500 ? 'error:request' : 'error:db', detail };
}

function responseOf({ status, body, simple }: YourlsResult, fields: Fields): ApiResponse {
  const format = fields.get('format') ?? 'xml';
  if (format === 'json') return { status, headers: { 'content-type': 'application/json' }, text: JSON.stringify(body) };
  if (format !== 'xml') return { status, headers: { 'content-type': 'text/plain; charset=utf-8' }, text: simple };
  const text = `<?xml version="1.0" encoding="UTF-8"?>\n${xmlOf({ root: body })}\n`;
  return { status, headers: { 'content-type': 'application/xml; charset=utf-8' }, text };
}

/** Field names never come from users. Characters that XML cannot represent are replaced. */
function xmlOf(value: unknown): string {
  if (typeof value === 'object' && value !== null)
    return Object.entries(value)
      .map(([name, field]) => (field === undefined ? '' : `<${name}>${xmlOf(field)}</${name}>`))
      .join('');
  return String(value)
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll(/[\p{Cc}\uFFFE\uFFFF]/gu, '\uFFFD');
}
