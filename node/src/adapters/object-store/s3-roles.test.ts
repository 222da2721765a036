// SPDX-License-Identifier: Apache-2.0
import { writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { S3ObjectStore } from './s3-store.ts';
import { reply, StubS3 } from './testing/stub-s3.ts';
import type { StubRequest } from './testing/stub-s3.ts';

// These tests reproduce what EKS webhooks inject into pods: environment variables and a token file. The stub acts as
// both the bucket and the credentials service.

const expiry = '2100-01-01T00:00:00Z';
const emptyList = reply(
  200,
  '<ListBucketResult><KeyCount>0</KeyCount><IsTruncated>false</IsTruncated></ListBucketResult>',
);

let stub: StubS3;
beforeEach(async () => {
  stub = new StubS3();
  await stub.listen();
  writeFileSync(stub.credentialsFile, 'token-of-the-pod');
  // Ignore this machine's credentials and disable the metadata service.
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  for (const name of ['AWS_CONFIG_FILE', 'AWS_SHARED_CREDENTIALS_FILE']) vi.stubEnv(name, `${stub.credentialsFile}-no`);
  for (const name of ['AWS_PROFILE', 'AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY']) vi.stubEnv(name, undefined);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await stub.close();
});

/**
 * Lists the bucket without static credentials. Returns the request that fetched the credentials, and the access key
 * that signed the list request.
 */
async function list(): Promise<{ readonly first: StubRequest | undefined; readonly key: string | undefined }> {
  const store = new S3ObjectStore({ ...stub.settings(), region: 'eu-central-1', credentialsFile: '' });
  await store.list({ prefix: '', limit: 1 }, { timeoutMs: 20_000 });
  await store.close();
  const [first, second] = stub.requests;
  expect(second?.headers['x-amz-security-token']).toBe('session');
  return { first, key: /Credential=([^/]*)/.exec(second?.headers.authorization ?? '')?.[1] };
}

it('authenticates with the IAM role named in a ServiceAccount annotation (IRSA)', async () => {
  const role = 'arn:aws:iam::111122223333:role/links';
  vi.stubEnv('AWS_ROLE_ARN', role);
  vi.stubEnv('AWS_WEB_IDENTITY_TOKEN_FILE', stub.credentialsFile);
  vi.stubEnv('AWS_ENDPOINT_URL_STS', stub.settings().endpoint);
  const credentials = `<AccessKeyId>ROLEKEY</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>session</SessionToken><Expiration>${expiry}</Expiration>`;
  const result = `<AssumeRoleWithWebIdentityResult><Credentials>${credentials}</Credentials></AssumeRoleWithWebIdentityResult>`;
  stub.script(
    reply(200, `<AssumeRoleWithWebIdentityResponse>${result}</AssumeRoleWithWebIdentityResponse>`),
    emptyList,
  );
  const { first, key } = await list();
  const form = new URLSearchParams(first?.body.toString());
  expect([form.get('RoleArn'), form.get('WebIdentityToken')]).toEqual([role, 'token-of-the-pod']);
  expect(key).toBe('ROLEKEY');
});

it('authenticates with the role associated with the ServiceAccount (EKS Pod Identity)', async () => {
  vi.stubEnv('AWS_CONTAINER_CREDENTIALS_FULL_URI', `${stub.settings().endpoint}/v1/credentials`);
  vi.stubEnv('AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE', stub.credentialsFile);
  const credentials = { AccessKeyId: 'PODKEY', SecretAccessKey: 's', Token: 'session', Expiration: expiry };
  stub.script(reply(200, JSON.stringify(credentials), { 'content-type': 'application/json' }), emptyList);
  const { first, key } = await list();
  expect([first?.path, first?.headers.authorization]).toEqual(['/v1/credentials', 'token-of-the-pod']);
  expect(key).toBe('PODKEY');
});
