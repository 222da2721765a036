// SPDX-License-Identifier: Apache-2.0
// Configures the S3 client of the AWS SDK: server, region, credentials, checksums and connections.
import { S3Client } from '@aws-sdk/client-s3';
import { CredentialsFile } from './s3-credentials.ts';
import type { S3Credentials } from './s3-credentials.ts';

export interface S3Settings {
  readonly bucket: string;
  /** Precedes every name, followed by a `/`; may be empty. */
  readonly prefix: string;
  /** URL of the S3 server; empty for Amazon S3. */
  readonly endpoint: string;
  /** Empty: the region that the SDK finds (AWS_REGION, its files), or us-east-1 where an endpoint is set. */
  readonly region: string;
  /** Whether URLs have the bucket in their path instead of their host. */
  readonly pathStyle: boolean;
  /** A file or a folder (s3-credentials.ts). Empty: the SDK searches AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, its files, and the role of the machine. */
  readonly credentialsFile: string;
  /** Used if there is no file. */
  readonly credentials?: Omit<S3Credentials, 'expiration'> | undefined;
}

/** The region that servers without regions accept. */
const usualRegion = 'us-east-1';
const connectionTimeoutMs = 5000;
/**
 * S3Calls limits the connections. A limit of the agent would make requests wait here, and the SDK counts that as time to
 * establish a connection.
 */
const agent = { maxSockets: Number.POSITIVE_INFINITY };

export function newS3Client(settings: S3Settings): S3Client {
  const { endpoint, credentialsFile } = settings;
  const region = settings.region === '' && endpoint !== '' ? usualRegion : settings.region;
  const file = credentialsFile === '' ? undefined : new CredentialsFile(credentialsFile);
  return new S3Client({
    ...(endpoint === '' ? {} : { endpoint }),
    ...(region === '' ? {} : { region }),
    ...(settings.credentials === undefined ? {} : { credentials: settings.credentials }),
    ...(file === undefined ? {} : { credentials: async () => file.read() }),
    forcePathStyle: settings.pathStyle,
    // Retries are made by RetryingObjectStore, which finds out whether the first attempt succeeded.
    maxAttempts: 1,
    requestChecksumCalculation: 'WHEN_SUPPORTED',
    responseChecksumValidation: 'WHEN_SUPPORTED',
    // `Expect: 100-continue` takes a new connection for every part, and six seconds where a proxy does not support it.
    expectContinueHeader: false,
    requestHandler: { connectionTimeout: connectionTimeoutMs, httpAgent: agent, httpsAgent: agent },
  });
}
