// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { checkObjectStoreUrl, parseObjectStoreUrl } from './object-store-url.ts';

test.each([
  ['file:///var/objects', { kind: 'file', folder: '/var/objects' }],
  ['file:///var/objects//', { kind: 'file', folder: '/var/objects' }],
  ['file:///a%20b/%C3%A9', { kind: 'file', folder: '/a b/é' }],
  ['s3://chunks', { kind: 's3', bucket: 'chunks', prefix: '' }],
  ['s3://chunks/', { kind: 's3', bucket: 'chunks', prefix: '' }],
  ['s3://my.chunks-1/team/a/', { kind: 's3', bucket: 'my.chunks-1', prefix: 'team/a' }],
  ['gs://my_chunks/a/', { kind: 'gs', bucket: 'my_chunks', prefix: 'a' }],
  ['azure://account/chunks', { kind: 'azure', account: 'account', container: 'chunks', prefix: '' }],
  ['azure://account/chunks/a/b/', { kind: 'azure', account: 'account', container: 'chunks', prefix: 'a/b' }],
])('parses the object store URL %s', (url, place) => {
  expect(parseObjectStoreUrl(url)).toEqual(place);
  expect(checkObjectStoreUrl(url)).toBeUndefined();
});

test.each([
  ['', /not an object store URL/],
  ['/var/objects', /not an object store URL/],
  ['https://chunks.example', /not an object store URL/],
  ['file:objects', /not an object store URL/],
  ['s3://chunks?region=x', /not an object store URL/],
  ['file://host/objects', /three slashes/],
  ['file:///', /root directory/],
  ['file:///a%2', /two hexadecimal digits/],
  ['file:///a%00b', /two hexadecimal digits/],
  ['s3:///prefix', /bucket name/],
  ['s3://Chunks', /bucket name/],
  ['s3://a', /bucket name/],
  ['s3://chunks//x', /prefix/],
  ['s3://chunks/../x', /prefix/],
  [`s3://chunks/${'x'.repeat(256)}`, /longer/],
  ['s3://my_chunks', /bucket name/],
  ['gcs://chunks', /gs:\/\/BUCKET/],
  ['azure://chunks', /container name/],
  ['azure://account.blob.core.windows.net/chunks', /account name/],
  ['azure://account/chunks/../x', /prefix/],
])('rejects %j with a reason', (url, problem) => {
  expect(checkObjectStoreUrl(url)).toMatch(problem);
});
