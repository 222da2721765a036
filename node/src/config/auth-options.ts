// SPDX-License-Identifier: Apache-2.0
import { checkHost } from './link-options.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

/** Browsers keep no cookie for longer. */
const sessionMaxDays = 400;

/** Options that control who may use the APIs. */
export const authOptions = {
  'auth.tokensFile': {
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help:
      'File that lists API tokens and their scopes. Reloaded when it changes. Authentication is disabled unless ' +
      'this option, auth.adminTokenFile, auth.clientCaFile or oidc.issuer is set.',
  },
  'auth.yourlsSignaturesFile': {
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help:
      'Secret file with the keys whose time-limited YOURLS signatures are accepted, one per line. Each must also be ' +
      'a valid token or API key. Reloaded when it changes. If empty, such signatures are rejected.',
  },
  'auth.adminTokenFile': {
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help:
      'File, such as a mounted Secret, that contains one plaintext token with the admin scope. Works with or ' +
      'without auth.tokensFile.',
  },
  'auth.clientCaFile': {
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help: 'PEM file with a CA whose client certificates the APIs accept.',
  },
  'auth.invitations': {
    field: 'spec.signIn.invitations',
    kind: 'bool',
    help: 'Let administrators invite people. If it is not set, they can unless oidc.issuer is set. Turning invitations off suspends invited people until they use single sign-on or a new invitation. If that is only because of oidc.issuer, invited administrators keep their access until an administrator has used single sign-on.',
  },
  'auth.invitedSessionDays': {
    field: 'spec.signIn.invitedSessionDays',
    kind: 'int',
    default: 30,
    min: 1,
    max: sessionMaxDays,
    unit: 'days',
    help: 'How long the browser of an invited person stays signed in. Applies to new sessions.',
  },
  'auth.sessionHours': {
    field: 'spec.signIn.sessionHours',
    kind: 'int',
    default: 12,
    min: 1,
    max: sessionMaxDays * 24,
    unit: 'hours',
    help: 'How long a browser stays signed in after single sign-on, or after signing in with a key or token. Applies to new sessions.',
  },
  'auth.allowedHosts': {
    field: undefined,
    kind: 'list',
    default: [],
    maxItems: 64,
    unit: 'host',
    check: checkHost,
    help: 'Host names accepted by a node without authentication, in addition to localhost and IP addresses. Prevents DNS rebinding.',
  },
  'auth.strictHostCheck': {
    field: undefined,
    kind: 'bool',
    default: true,
    help: 'Without authentication, reject requests to the HTTP API and the live port for hosts that auth.allowedHosts does not allow. If false, a web site can control the node through DNS rebinding.',
  },
} as const satisfies NodeOptionTable;
