// SPDX-License-Identifier: Apache-2.0
import { checkObjectStoreUrl, objectStoreUrlForms } from '@shortlink/common/admin/object-store-url.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

function checkObjectStore(text: string): string | undefined {
  return text === '' ? undefined : checkObjectStoreUrl(text);
}

/** Accepts an empty string or the URL of a server. */
export function checkEndpoint(text: string): string | undefined {
  return text === '' || (/^https?:\/\/[^/?#@]+\/?$/.test(text) && URL.canParse(text))
    ? undefined
    : 'not http://host:port or https://host:port';
}

/** Accepts an empty string or a well-formed region name. */
export function checkRegion(text: string): string | undefined {
  return /^[a-z0-9-]{0,63}$/.test(text) ? undefined : 'not a region name such as eu-central-1';
}

/** Options for the object store's location and credentials. */
export const objectStoreOptions = {
  'objectStore.url': {
    field: 'spec.objectStore.url',
    kind: 'string',
    default: '',
    fileUrl: true,
    unit: 'URL',
    check: checkObjectStore,
    help:
      `Object store for cold data: ${objectStoreUrlForms}. Must be the same on all nodes. In a ` +
      'configuration file, file:FOLDER is relative to that file. If unset, all data stays on the nodes.',
  },
  'objectStore.endpoint': {
    field: 'spec.objectStore.endpoint',
    kind: 'string',
    default: '',
    unit: 'URL',
    check: checkEndpoint,
    help: 'URL of an S3-compatible server or a private endpoint. Leave unset for AWS, Google Cloud and Azure.',
  },
  'objectStore.region': {
    field: 'spec.objectStore.region',
    kind: 'string',
    default: '',
    check: checkRegion,
    help: 'Region of an S3 bucket. Defaults to AWS_REGION or the AWS CLI configuration, or to us-east-1 when an endpoint is set.',
  },
  'objectStore.pathStyle': {
    field: 'spec.objectStore.pathStyle',
    kind: 'enum',
    values: ['auto', 'true', 'false'],
    default: 'auto',
    help: 'Use path-style instead of virtual-hosted bucket URLs. auto uses path style only when an endpoint is set and, for Azure, its host name does not start with the account.',
  },
  'objectStore.credentialsFile': {
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help:
      'An AWS credentials file, a Google service account key, a file with an Azure account key or SAS token, or a ' +
      'directory, such as a mounted Secret, with one file per variable. Reloaded when it changes. If unset, credentials ' +
      'come from the variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, GOOGLE_CREDENTIALS, AZURE_STORAGE_KEY or ' +
      'AZURE_STORAGE_SAS_TOKEN, or else from the identity of the pod, machine or user.',
  },
} as const satisfies NodeOptionTable;
