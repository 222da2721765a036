// SPDX-License-Identifier: Apache-2.0
import { roles } from '@shortlink/common/people/roles.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

// The patterns are the same as in the CRD: a node must start with every value that Kubernetes accepts.
const issuerPattern =
  /^(https:\/\/([A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:]+\])|http:\/\/(localhost|127\.0\.0\.1|\[::1\]))(:[0-9]{1,5})?(\/[A-Za-z0-9._~%/-]*)?$/;
const rolePattern = new RegExp(`^.+= *(${roles.join('|')})$`, 's');

/** Options for single sign-on through an OpenID Connect provider. */
export const oidcOptions = {
  'oidc.issuer': {
    field: 'spec.oidc.issuer',
    kind: 'string',
    default: '',
    unit: 'URL',
    check: (text) =>
      text === '' || issuerPattern.test(text)
        ? undefined
        : 'not an https URL without a query; http is allowed only for localhost, 127.0.0.1 and [::1]',
    help: 'Issuer URL of the OpenID Connect provider. Enables single sign-on and authentication. Requires oidc.clientId and api.publicUrl.',
  },
  'oidc.clientId': {
    field: 'spec.oidc.clientId',
    kind: 'string',
    default: '',
    help: 'Client ID that is registered with the provider.',
  },
  'oidc.clientSecretFile': {
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help: 'File that contains the client secret. Read at each sign-in. Leave empty for a public client.',
  },
  'oidc.clientAuthentication': {
    field: 'spec.oidc.clientAuthentication',
    kind: 'enum',
    values: ['auto', 'client_secret_basic', 'client_secret_post'],
    default: 'auto',
    help: 'How nodes send the client secret. auto tries both methods and remembers the one that works.',
  },
  'oidc.caFile': {
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help: 'PEM file with a private CA that issued the provider’s certificate. Changes need no restart.',
  },
  'oidc.displayName': {
    field: 'spec.oidc.displayName',
    kind: 'string',
    default: 'SSO',
    help: 'Name of the provider on the console’s button "Sign in with …".',
  },
  'oidc.scopes': {
    field: 'spec.oidc.scopes',
    kind: 'list',
    default: ['openid', 'profile', 'email'],
    maxItems: 32,
    unit: 'scope',
    help: 'Scopes to request. openid is always included.',
  },
  'oidc.groupsClaim': {
    field: 'spec.oidc.groupsClaim',
    kind: 'string',
    default: 'groups',
    help: 'Claim of the ID token or of UserInfo that lists a person’s groups. Dots select a nested claim.',
  },
  'oidc.roles': {
    field: 'spec.oidc.roles',
    kind: 'list',
    default: [],
    maxItems: 256,
    unit: 'GROUP=ROLE',
    check: (text) =>
      rolePattern.test(text)
        ? undefined
        : `not GROUP=ROLE with one of the roles ${roles.join(', ')}; outside a YAML sequence, write a comma in a group as \\,`,
    help: 'Role of the members of each group. The most privileged matching role applies, and auditor outranks all but admin.',
  },
  'oidc.defaultRole': {
    field: 'spec.oidc.defaultRole',
    kind: 'enum',
    values: ['none', ...roles],
    default: 'none',
    help: 'Role of people who are in none of the groups in oidc.roles. With none, they cannot sign in. Requires oidc.emailDomains at a public provider, such as Google.',
  },
  'oidc.emailDomains': {
    field: 'spec.oidc.emailDomains',
    kind: 'list',
    default: [],
    maxItems: 64,
    unit: 'domain',
    check: (text) => (/^@?[\p{L}\p{N}][\p{L}\p{N}.-]*$/u.test(text) ? undefined : 'not a domain such as example.com'),
    help: 'If set, only people with a verified email address in one of these domains can sign in.',
  },
  'oidc.trustEmail': {
    field: 'spec.oidc.trustEmail',
    kind: 'bool',
    default: false,
    help: 'Treats every email address from the provider as verified. Set it only if people cannot choose their own address there.',
  },
  'oidc.scimClaim': {
    field: 'spec.oidc.scimClaim',
    kind: 'enum',
    values: ['sub', 'oid'],
    default: 'sub',
    help: 'Claim that equals a person’s SCIM externalId. With oid, for Entra ID, existing users have no access until they sign in again.',
  },
  'oidc.keyGraceDays': {
    field: 'spec.oidc.keyGraceDays',
    kind: 'int',
    default: 30,
    min: 1,
    max: 3650,
    unit: 'days',
    help: 'Personal keys are suspended this long after their owner’s last sign-in. A longer period applies from the next sign-in.',
  },
} as const satisfies NodeOptionTable;
