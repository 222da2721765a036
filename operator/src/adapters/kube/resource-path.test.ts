// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { collectionPath, objectPath, queryOf } from './resource-path.ts';

const pods = { apiVersion: 'v1', kind: 'Pod', plural: 'pods', namespaced: true };
const nodes = { apiVersion: 'v1', kind: 'Node', plural: 'nodes', namespaced: false };

test('rejects a path that would address a different object', () => {
  expect(() => objectPath(pods, { namespace: undefined, name: 'a' })).toThrow(/pods a has no namespace/);
  expect(() => objectPath(pods, { namespace: 'ns', name: '' })).toThrow(/no name/);
  expect(() => collectionPath(nodes, 'ns')).toThrow(/nodes have no namespace/);
});

test('percent-encodes names in a path', () => {
  expect(objectPath(pods, { namespace: 'ns', name: '../secrets' })).toBe('/api/v1/namespaces/ns/pods/..%2Fsecrets');
});

test('omits unset query parameters', () => {
  expect(queryOf({ a: undefined })).toBe('');
  expect(queryOf({ a: 1, b: true, c: 'x y', d: undefined })).toBe('?a=1&b=true&c=x+y');
});
