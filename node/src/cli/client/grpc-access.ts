// SPDX-License-Identifier: Apache-2.0
// Finds the gRPC addresses of nodes, connects with them, and says why a call has failed.
import { Client, credentials, Metadata } from '@grpc/grpc-js';
import type { ClientOptions } from '@grpc/grpc-js';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { textOf } from '@shortlink/common/cli/json.ts';
import { isForbidden } from './api-client.ts';
import type { Api } from './api-client.ts';
import { tokenOf } from './client-flags.ts';
import { readCluster } from './read-cluster.ts';

export interface GrpcFlags {
  readonly grpc: readonly string[];
  readonly api: readonly string[];
  readonly token: string | undefined;
  readonly timeout: number;
}

/** @throws CliError for a token that gRPC cannot send */
export function metadataOf(flags: Pick<GrpcFlags, 'token'>): Metadata {
  const metadata = new Metadata();
  const token = tokenOf(flags);
  if (token === undefined) return metadata;
  // grpc-js would show the token in its error.
  if (!/^[ -~]*$/.test(token)) throw new CliError('usage', 'the token is not a value that gRPC can send: use ASCII');
  metadata.set('authorization', `Bearer ${token}`);
  return metadata;
}

/** Returns the addresses that were given, or those that the cluster names. @throws CliError */
export async function grpcAddresses(given: readonly string[], api: Api): Promise<readonly string[]> {
  if (given.length > 0) return given;
  const { nodes } = await readCluster(api).catch((cause: unknown) => {
    if (!isForbidden(cause)) throw cause;
    throw new CliError('failed', `the nodes cannot be looked up (${cause.message}): name them with --grpc`, { cause });
  });
  const addresses = nodes.flatMap((node) => textOf(node.addresses['grpc']) ?? []);
  if (addresses.length === 0) throw new CliError('unavailable', 'the cluster names no gRPC address');
  return addresses;
}

/** A proxy of the environment is not asked, as in all commands: nodes are addressed directly. */
export function newGrpcClient(address: string, options: ClientOptions = {}): Client {
  return new Client(address, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0, ...options });
}

export interface GrpcFailure {
  readonly code: number;
  readonly reason: string;
  /** The kind of the error, if a node has named it. */
  readonly kind: string | undefined;
}

/** Returns the status of a call that failed, with the reason. Throws other errors again. */
export function grpcFailure(error: unknown): GrpcFailure {
  if (!(error instanceof Error) || !('code' in error) || typeof error.code !== 'number') throw error;
  const details = 'details' in error && typeof error.details === 'string' ? error.details : error.message;
  // grpc-js wraps the reason in its own words, with an empty note.
  const reason = /^No connection established\. Last error: (?:Error: )?(.*)\. Resolution note: *$/s.exec(details)?.[1];
  const trailers = 'metadata' in error && error.metadata instanceof Metadata ? error.metadata : undefined;
  return { code: error.code, reason: reason ?? details, kind: textOf(trailers?.get('shortlink-error-kind')[0]) };
}
