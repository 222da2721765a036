// SPDX-License-Identifier: Apache-2.0
// What the Kubernetes operator and the nodes agree on about the things that resources declare.

/** The gRPC header with which the operator marks its own calls. It counts only with the admin scope. */
export const operatorHeader = 'shortlink-operator';

/** The fields of a link that its ShortLink resource declares. */
export const declaredLinkFields = [
  'url',
  'disabled',
  'title',
  'tags',
  'notes',
  'forwardQuery',
  'forwardPath',
  'urlTemplate',
  'rules',
  'redirectStatus',
] as const;
