// SPDX-License-Identifier: Apache-2.0
// Chooses between TLS and plaintext for gRPC commands, and explains failed handshakes.
import { readFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import type { SecureContext } from 'node:tls';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { decodeText } from '@shortlink/common/decode-text.ts';
import type { RawValues } from '@shortlink/common/options.ts';
import { tokenOf } from './client-flags.ts';
import type { grpcFlags } from './client-flags.ts';

export interface GrpcTlsFlags extends RawValues<typeof grpcFlags> {
  readonly api: readonly string[];
  readonly token: string | undefined;
}

const fileFlags = ['grpc-ca-file', 'grpc-key-file', 'grpc-cert-file'] as const;

export const tlsHint = 'check that --grpc-tls and --grpc-ca-file match the port';

/** Returns undefined for plaintext. @throws CliError if the flags conflict or a file is unusable */
export function tlsContextOf(flags: GrpcTlsFlags): SecureContext | undefined {
  const tlsFlag = flags['grpc-tls'] ? 'grpc-tls' : fileFlags.find((name) => flags[name] !== undefined);
  if (tlsFlag !== undefined && flags['grpc-plaintext'])
    throw new CliError('usage', `--${tlsFlag} cannot be combined with --grpc-plaintext`);
  // A token that was sent over HTTPS must not continue in plaintext unless the user asks for that.
  const followsHttps =
    flags.grpc.length === 0 && tokenOf(flags) !== undefined && flags.api.some((url) => url.startsWith('https:'));
  if (tlsFlag === undefined && (flags['grpc-plaintext'] || !followsHttps)) return undefined;
  const [ca, key, cert] = fileFlags.map((name) => readPem(name, flags[name]));
  if ((key === undefined) !== (cert === undefined))
    throw new CliError('usage', '--grpc-cert-file and --grpc-key-file must be used together');
  try {
    return createSecureContext({ ca, key, cert });
  } catch (cause) {
    throw new CliError('usage', `cannot use the client certificate and key: ${(cause as Error).message}`, { cause });
  }
}

function readPem(flag: string, path: string | undefined): Buffer | undefined {
  if (path === undefined) return undefined;
  const text = decodeText(readFileSync(path));
  if (!text.includes('-----BEGIN ')) throw new CliError('usage', `--${flag}: ${path} is not a PEM file`);
  return Buffer.from(text);
}

/** Adds advice to a connection error that suggests a TLS mismatch. */
export function explainConnectionError(reason: string): string {
  if (/wrong version number|packet length too long/.test(reason))
    return 'the port does not use TLS; pass the TLS port (grpc.tlsAddress) with --grpc, or allow plaintext with --grpc-plaintext';
  return /certificate|Failed to connect|ECONNRESET|EPIPE|Protocol error/.test(reason)
    ? `${reason}; ${tlsHint}`
    : reason;
}
