// SPDX-License-Identifier: Apache-2.0
import type { S3Client } from '@aws-sdk/client-s3';
import { BucketCalls } from './bucket-calls.ts';
import { newS3Client } from './s3-client.ts';
import type { S3Settings } from './s3-client.ts';
import { s3Meaning, unsupportedService } from './s3-errors.ts';
import { s3Failure } from './s3-failure.ts';
import type { S3Failure } from './s3-failure.ts';

/** What a store and its uploads need to call one bucket. */
export interface S3Bucket {
  readonly bucket: string;
  readonly client: S3Client;
  readonly calls: BucketCalls<S3Failure>;
}

export function newS3Bucket(settings: S3Settings): S3Bucket {
  const { bucket, endpoint } = settings;
  const errors = { failureOf: s3Failure, meaningOf: s3Meaning, note: unsupportedService(endpoint) };
  return { bucket, client: newS3Client(settings), calls: new BucketCalls(`s3://${bucket}`, settings, errors) };
}

/** Returns whether the store rejected a call because its precondition, such as If-None-Match, failed. */
export function isPreconditionFailed({ code, status }: S3Failure): boolean {
  return status === 412 || code === 'PreconditionFailed';
}
