// SPDX-License-Identifier: Apache-2.0
// Chooses between TLS and plaintext for gRPC commands, and explains failed handshakes.
import * as files from 'node:fs';
import { createSecureContext } from 'node:tls';
import type { SecureContext } from 'node:tls';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { readSmallFile } from '@shortlink/common/config/read-small-file.ts';
import { decodeText } from '@shortlink/common/text/decode-text.ts';
import { tlsFileFlags, tlsFlagOf } from './client-flags.ts';
import type { GrpcTlsFlags } from './client-flags.ts';

export const tlsHint =
  'check that --grpc-tls, --grpc-plaintext and --grpc-ca-file match the port; an HTTPS --api implies TLS';

/** Returns undefined for plaintext. @throws CliError if the flags conflict or a file is unusable */
export function tlsContextOf(flags: GrpcTlsFlags): SecureContext | undefined {
  const tlsFlag = tlsFlagOf(flags);
  if (flags['grpc-plaintext']) {
    if (tlsFlag === undefined) return undefined;
    throw new CliError('usage', `--${tlsFlag} cannot be combined with --grpc-plaintext`);
  }
  // A token that HTTPS protects must not travel unencrypted on another port.
  if (tlsFlag === undefined && !flags.api.some((url) => /^https:/i.test(url))) return undefined;
  const [ca, key, cert] = tlsFileFlags.map((name) => readPem(name, flags[name]));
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
  const text = decodeText(readSmallFile(files, path));
  if (!text.includes('-----BEGIN ')) throw new CliError('usage', `--${flag}: ${path} is not a PEM file`);
  return Buffer.from(text);
}

/** Adds advice to a connection error that suggests a TLS mismatch. */
export function explainConnectionError(reason: string): string {
  if (/wrong version number|packet length too long/.test(reason))
    return 'the port does not use TLS; pass the TLS port (grpc.tlsAddress) with --grpc, or --grpc-plaintext to send the token unencrypted';
  return /certificate|Failed to connect|ECONNRESET|EPIPE|Protocol error/.test(reason)
    ? `${reason}; ${tlsHint}`
    : reason;
}
