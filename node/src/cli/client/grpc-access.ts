// SPDX-License-Identifier: Apache-2.0
// Discovers the nodes' gRPC addresses, creates clients and interprets their errors.
import { isIP } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import type { SecureContext } from 'node:tls';
import { Client, credentials, Metadata } from '@grpc/grpc-js';
import type { ClientOptions } from '@grpc/grpc-js';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { textOf } from '@shortlink/common/cli/json.ts';
import { checkedHostPort } from '@shortlink/common/config/host-port.ts';
import { errorKinds } from '@shortlink/common/errors.ts';
import { isForbidden, unauthenticatedText } from './api-client.ts';
import type { Api } from './api-client.ts';
import { tokenOf } from './client-flags.ts';
import type { GrpcTlsFlags } from './client-flags.ts';
import { explainConnectionError } from './grpc-tls.ts';
import { readCluster } from './read-cluster.ts';
import { withRequestId } from './request-id.ts';

/** The default HTTP/2 window of 64 KiB would limit downloads to 64 KiB per round trip. */
const windowBytes = 4 * 1024 * 1024;

export interface GrpcFlags extends GrpcTlsFlags {
  readonly timeout: number;
  readonly ack?: string | undefined;
}

/** @throws CliError for a token that gRPC cannot send */
export function metadataOf(flags: Pick<GrpcFlags, 'token'>): Metadata {
  const metadata = new Metadata();
  const token = tokenOf(flags);
  if (token === undefined) return metadata;
  // Validate the token here, because the error message from grpc-js would contain the token.
  if (!/^[ -~]*$/.test(token))
    throw new CliError('usage', 'the token contains characters that gRPC cannot send; use ASCII');
  metadata.set('authorization', `Bearer ${token}`);
  return metadata;
}

/** Returns the given addresses, or else those that the cluster advertises. @throws CliError */
export async function grpcAddresses(given: readonly string[], api: Api): Promise<readonly string[]> {
  if (given.length > 0) return given;
  const { nodes } = await readCluster(api).catch((cause: unknown) => {
    if (!isForbidden(cause)) throw cause;
    throw new CliError('failed', `cannot discover the nodes (${cause.message}); specify them with --grpc`, { cause });
  });
  const addresses = nodes.flatMap((node) => textOf(node.addresses['grpc']) ?? []);
  if (addresses.length === 0)
    throw new CliError('unavailable', 'the cluster advertises no gRPC address; specify one with --grpc');
  return addresses;
}

/** Connects directly, ignoring proxy environment variables. */
export function newGrpcClient(address: string, tls: SecureContext | undefined, options: ClientOptions = {}): Client {
  const all = { 'grpc.enable_http_proxy': 0, 'grpc-node.flow_control_window': windowBytes, ...options };
  if (tls === undefined) return new Client(address, credentials.createInsecure(), all);
  const { host } = checkedHostPort(address);
  const secure = credentials.createFromSecureContext(tls, {
    checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
  });
  // grpc-js would send an IP address as the server name, which TLS forbids. The certificate must still match the address.
  const serverName = isIP(host) === 0 ? {} : { 'grpc.ssl_target_name_override': 'ip.invalid' };
  return new Client(address, secure, { ...all, ...serverName });
}

export interface GrpcFailure {
  readonly code: number;
  readonly reason: string;
  /** The error kind, if the node reported one. */
  readonly kind: string | undefined;
  /** The write is committed, but did not reach its acknowledgement level in time. */
  readonly isCommitted: boolean;
}

/** Extracts the status and reason of a failed call. Rethrows other errors. */
export function grpcFailure(error: unknown): GrpcFailure {
  if (!(error instanceof Error) || !('code' in error) || typeof error.code !== 'number') throw error;
  const details = 'details' in error && typeof error.details === 'string' ? error.details : error.message;
  // Strip the boilerplate that grpc-js adds to connection errors.
  const reason = /^No connection established\. Last error: (?:Error: )?(.*)\. Resolution note: *$/s.exec(details)?.[1];
  const trailers = 'metadata' in error && error.metadata instanceof Metadata ? error.metadata : undefined;
  const kind = textOf(trailers?.get('shortlink-error-kind')[0]);
  const httpStatus = Object.entries(errorKinds).find(([name]) => name === kind)?.[1].http ?? 0;
  const text = kind === 'unauthenticated' ? unauthenticatedText : details;
  const traced = withRequestId(text, httpStatus, textOf(trailers?.get('x-request-id')[0]));
  return {
    code: error.code,
    reason: reason === undefined ? traced : explainConnectionError(reason),
    kind,
    isCommitted: trailers?.get('shortlink-committed')[0] === 'true',
  };
}
