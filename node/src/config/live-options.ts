// SPDX-License-Identifier: Apache-2.0
import { checkOptionalAddress } from './addresses.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

function checkOrigin(text: string): string | undefined {
  if (text === '*') return undefined;
  const url = URL.parse(text);
  const isOrigin = url !== null && /^https?:$/.test(url.protocol) && url.origin === text;
  if (!isOrigin) return 'must be * or an origin such as https://example.com';
  const isMisplaced = url.hostname.replace(/^\*\.(?=.+\..|localhost$)/, '').includes('*');
  return isMisplaced ? 'may have a wildcard only for subdomains, as in https://*.example.com' : undefined;
}

function checkBaseUrl(text: string): string | undefined {
  const isValid = text === '' || (/^https?:\/\/[^\s?#@]+$/i.test(text) && URL.canParse(text));
  return isValid ? undefined : 'must be a URL such as https://example.com/shortlink, without a query or credentials';
}

/** Options for the live port, which serves watches, streams and rooms. */
export const liveOptions = {
  'live.address': {
    field: undefined,
    kind: 'string',
    unit: 'host:port',
    check: checkOptionalAddress,
    help:
      'Listen address for watches, streams and rooms (the live port). Disabled if unset, except that shortlink dev uses ' +
      'the port of api.address plus 400 if it is free.',
  },
  'live.tlsAddress': {
    field: undefined,
    kind: 'string',
    default: '',
    unit: 'host:port',
    check: checkOptionalAddress,
    help: 'Additional listen address for watches, streams and rooms over TLS, using tls.api.certFile. Disabled if empty.',
  },
  'live.publicUrl': {
    // The Ingress and HTTPRoute templates route by path, so watches are not redirected.
    field: undefined,
    kind: 'string',
    default: '',
    unit: 'URL',
    check: checkBaseUrl,
    help: 'Base URL at which clients reach the live port, if a port mapping or proxy changes it. The HTTP API redirects watches there. Defaults to the host name in the request and the port of live.address.',
  },
  'live.origins': {
    // Watches require a token, so it is safe to allow any origin.
    field: undefined,
    kind: 'list',
    default: ['*'],
    maxItems: 64,
    unit: 'https://host',
    check: checkOrigin,
    help: 'Origins allowed by CORS, such as https://example.com or https://*.example.com. * allows any page to use watches and streams with a token. Only listed origins can use cookies and, if authentication is enabled, the HTTP API.',
  },
} as const satisfies NodeOptionTable;
