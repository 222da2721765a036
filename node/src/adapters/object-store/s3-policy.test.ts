// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { S3ObjectStore } from './s3-store.ts';
import { pagePolicy } from './testing/page-policy.ts';
import { reply, StubS3 } from './testing/stub-s3.ts';
import type { StubRequest } from './testing/stub-s3.ts';

interface Statement {
  readonly Action: string | readonly string[];
  readonly Resource: string;
  readonly Condition?: { readonly StringLike: { readonly 's3:prefix': string } };
}

/**
 * Returns the permission that S3 requires for a request, according to "Actions, resources, and condition keys for
 * Amazon S3" in the AWS reference.
 */
function actionOf({ method, path, query }: StubRequest): string {
  if (/^\/chunks\/?$/.test(path)) {
    if (method !== 'GET') return 's3:ListBucket without a prefix';
    return query.has('uploads') ? 's3:ListBucketMultipartUploads' : 's3:ListBucket';
  }
  if (method === 'DELETE') return query.has('uploadId') ? 's3:AbortMultipartUpload' : 's3:DeleteObject';
  return method === 'GET' || method === 'HEAD' ? 's3:GetObject' : 's3:PutObject';
}

function isLike(text: string, pattern: string): boolean {
  return pattern.endsWith('*') ? text.startsWith(pattern.slice(0, -1)) : text === pattern;
}

function isAllowed(request: StubRequest, { Action, Resource, Condition }: Statement): boolean {
  const prefix = Condition?.StringLike['s3:prefix'];
  return (
    [Action].flat().includes(actionOf(request)) &&
    isLike(`arn:aws:s3:::${request.path.replaceAll(/^\/|\/$/g, '')}`, Resource) &&
    (prefix === undefined || isLike(request.query.get('prefix') ?? '', prefix))
  );
}

it('the documented bucket policy grants exactly the permissions that a node needs', async () => {
  const stub = new StubS3();
  await stub.listen();
  const store = new S3ObjectStore(stub.settings());
  const call = { timeoutMs: 20_000 };
  const upload = '<Upload><Key>p/a</Key><UploadId>u</UploadId><Initiated>2026-01-01T00:00:00Z</Initiated></Upload>';
  const uploads = `<ListMultipartUploadsResult>${upload}</ListMultipartUploadsResult>`;
  const listed = reply(200, '<ListBucketResult></ListBucketResult>');
  const begun = reply(200, '<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>');

  stub.script(reply(200));
  await store.put('a', utf8('x'), call);
  stub.script(reply(200, 'x', { 'content-length': '1' }));
  await store.get('a', { ...call, maxBytes: 1 });
  await store.getRange('a', { offset: 0, length: 1 }, call);
  stub.script(reply(404), listed);
  await store.head('a', call);
  stub.script(listed);
  await store.list({ prefix: '', limit: 1 }, call);
  await store.list({ prefix: 'a/', limit: 1 }, call);
  stub.script(reply(204));
  await store.delete('a', call);
  stub.script(begun, reply(200, '', { etag: '"e"' }), reply(200, '<CompleteMultipartUploadResult/>'), reply(204));
  const begunUpload = await store.startUpload('a', { ...call, partBytes: store.minPartBytes });
  await begunUpload.writePart(1, utf8('x'), call);
  await begunUpload.complete(call);
  await begunUpload.abort(call);
  stub.script(reply(200, uploads), reply(204));
  await store.abortUploads({ prefix: '', startedBeforeMs: Number.MAX_SAFE_INTEGER }, call);
  await store.close();
  await stub.close();

  const { Statement: policy }: { readonly Statement: readonly Statement[] } = JSON.parse(pagePolicy('chunks', 'p'));
  const rejected = stub.requests.filter((request) => !policy.some((statement) => isAllowed(request, statement)));
  expect(rejected.map((request) => `${actionOf(request)} ${request.path}?${String(request.query)}`)).toEqual([]);
  expect(new Set(policy.flatMap(({ Action }) => Action))).toEqual(new Set(stub.requests.map(actionOf)));
});
