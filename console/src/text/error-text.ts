// SPDX-License-Identifier: Apache-2.0
import { ShortlinkError } from '@shortlink/client';
import { hasKind } from './error-kind.ts';
import { withFieldLabels } from './field-labels.ts';
import { capitalize } from './format.ts';
import { isTranslated, t } from './language.ts';

/** Input that the console rejects before it sends a request. */
export class InputError extends Error {
  readonly field: string;

  constructor(field: string, message: string) {
    super(message);
    this.field = field;
  }
}

/** Describes a failed request to the user. */
export function errorText(error: unknown): string {
  const requestId = error instanceof ShortlinkError && error.status >= 500 ? error.requestId : undefined;
  const cause = isTranslated() ? translatedCauseOf(error) : causeOf(error);
  return requestId === undefined ? cause : `${cause} ${t('Request ID: {requestId}', { requestId })}`;
}

/** The server's own messages are in English. */
function translatedCauseOf(error: unknown): string {
  if (!(error instanceof ShortlinkError) || error.status === 0)
    return t('The server is not responding. Check your connection and try again.');
  if (error.status === 429) return t('This report has had too many requests. Wait a minute and try again.');
  return t('The server responded with status {status}.', { status: error.status });
}

function causeOf(error: unknown): string {
  // The outcome of an import or a bulk action is still shown after the next sign-in.
  if (error instanceof ShortlinkError && error.status === 401) return 'Your session had ended. Try again.';
  // Without a kind, the response is the error page of a proxy.
  if (hasKind(error, '')) return `The server responded with status ${error.status}.`;
  if (error instanceof ShortlinkError && error.status === 412 && error.field === 'ifRevision')
    return 'Someone else has changed this link. Review it and try again.';
  if (hasKind(error, 'forbidden') && (error.reason === 'missingGrant' || error.reason === 'missingScope'))
    return 'Your role does not allow this. Ask an administrator.';
  if (hasKind(error, 'unavailable') && error.reason === 'noQuorum')
    return 'This is unavailable while too few nodes are reachable. Try again later.';
  if (!(error instanceof Error) || error.name === 'TypeError' || error.name === 'TimeoutError')
    return 'The server is not responding. Check your connection and try again.';
  return capitalize(withFieldLabels(error.message))
    .replace(/^Url\b/, 'URL')
    .replace(/\.?$/, '.');
}

/** Returns the name of the request field that was rejected. */
export function invalidField(error: unknown): string | undefined {
  return error instanceof ShortlinkError || error instanceof InputError ? error.field?.match(/^\w+/)?.[0] : undefined;
}
