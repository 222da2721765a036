// SPDX-License-Identifier: Apache-2.0
// Defines the flags `--api`, `--grpc`, `--token` and `--timeout`.
import type { OptionTable, RawValues } from '@shortlink/common/config/options.ts';
import { parseAckLevel } from '@shortlink/common/data/ack-level.ts';
import type { AckLevel } from '@shortlink/common/data/ack-level.ts';
import { hourMs } from '@shortlink/common/durations.ts';
import { checkReachableAddress } from '../../config/addresses.ts';
import { outputFlags } from '../output/print-result.ts';
import type { Api } from './api-client.ts';

function checkUrl(text: string): string | undefined {
  if (/^https?:\/\/[^/]*@/.test(text)) return 'not http://host:port; pass the token in SHORTLINK_TOKEN instead';
  return /^https?:\/\/[^/?#]+\/?[^?#]*$/.test(text) && URL.canParse(text) ? undefined : 'not http://host:port';
}

/**
 * Checks that the text is a valid HTTP header value. Without this check, invalid characters would look like a
 * connection failure and be retried until the timeout.
 */
export function checkHeaderValue(text: string): string | undefined {
  return /^[\t\u0020-\u007E\u0080-\u00FF]*$/.test(text) ? undefined : 'not a valid HTTP header value: use ASCII';
}

/** Flags of every command that calls the API of a cluster. */
export const clientFlags = {
  api: {
    kind: 'list',
    // The first three nodes of a `shortlink dev` cluster.
    default: ['http://127.0.0.1:7500', 'http://127.0.0.1:7501', 'http://127.0.0.1:7502'],
    maxItems: 32,
    unit: 'URL,URL',
    check: checkUrl,
    help: 'HTTP API URLs of cluster nodes, tried in order until one responds.',
  },
  token: {
    kind: 'string',
    secret: true,
    // Surrounding whitespace is ignored, as it is in HTTP header values.
    check: (text) => checkHeaderValue(text.trim()),
    help: 'API token. Prefer the environment variable, because flags are visible in the process list.',
  },
  timeout: { kind: 'durationMs', default: 10_000, min: 1, max: hourMs, help: 'Timeout for the whole command.' },
  ...outputFlags,
} as const satisfies OptionTable;

/** Flags of commands on links, which can belong to a team. */
export const teamFlags = {
  team: {
    kind: 'string',
    unit: 'NAME',
    check: checkHeaderValue,
    help: 'Act for a team that you belong to, and select its links by default.',
  },
} as const satisfies OptionTable;

/** Flags of every command that calls the gRPC API. */
export const grpcFlags = {
  grpc: {
    kind: 'list',
    default: [],
    maxItems: 32,
    unit: 'host:port',
    check: checkReachableAddress,
    help: 'gRPC addresses of cluster nodes. Discovered through --api by default.',
  },
  'grpc-tls': {
    kind: 'bool',
    default: false,
    help: 'Use TLS for gRPC. Implied if --api uses HTTPS, or a certificate file is given.',
  },
  'grpc-plaintext': {
    kind: 'bool',
    default: false,
    help: 'Send gRPC requests and the token unencrypted, although --api uses HTTPS.',
  },
  'grpc-ca-file': {
    kind: 'string',
    unit: 'FILE',
    help: 'PEM file with the CA that signed the nodes’ certificates. Defaults to the CAs that Node.js trusts.',
  },
  'grpc-cert-file': { kind: 'string', unit: 'FILE', help: 'PEM file with a client certificate, for mutual TLS.' },
  'grpc-key-file': { kind: 'string', unit: 'FILE', help: 'PEM file with the private key for --grpc-cert-file.' },
} as const satisfies OptionTable;

export interface GrpcTlsFlags extends RawValues<typeof grpcFlags> {
  readonly api: readonly string[];
  readonly token: string | undefined;
}

export const tlsFileFlags = ['grpc-ca-file', 'grpc-key-file', 'grpc-cert-file'] as const;

/** Returns the name of a flag that selects TLS for gRPC, if any was given. */
export function tlsFlagOf(flags: GrpcTlsFlags): string | undefined {
  return flags['grpc-tls'] ? 'grpc-tls' : tlsFileFlags.find((name) => flags[name] !== undefined);
}

/** Flags of commands that write links, keys or streams. */
export const ackFlags = {
  ack: {
    kind: 'string',
    unit: 'LEVEL',
    check: (text) => (parseAckLevel(text) === undefined ? 'not quorum, all, none or a number of replicas' : undefined),
    help: 'When to acknowledge the write: quorum (default), all or a number of replicas. stream append also accepts none.',
  },
} as const satisfies OptionTable;

/** Flags of commands that read links or keys. */
export const readFlags = {
  consistency: {
    kind: 'enum',
    values: ['linearizable', 'lease', 'stale'],
    default: 'linearizable',
    help:
      'Read consistency. linearizable and lease reads include every acknowledged write. stale reads return the ' +
      'node’s local data and work without a quorum.',
  },
  ...clientFlags,
} as const satisfies OptionTable;

interface ClientFlags {
  readonly api: readonly string[];
  readonly token: string | undefined;
  readonly timeout: number;
  readonly team?: string | undefined;
  readonly ack?: string | undefined;
  readonly 'idempotency-key'?: string | undefined;
}

export function apiOf(flags: ClientFlags): Api {
  const reportsKey = 'idempotency-key' in flags && flags['idempotency-key'] === undefined;
  const { api: endpoints, team, timeout: timeoutMs } = flags;
  return { endpoints, token: tokenOf(flags), team, timeoutMs, ack: ackOf(flags), reportsKey };
}

export function ackOf({ ack }: Pick<ClientFlags, 'ack'>): AckLevel | undefined {
  return ack === undefined ? undefined : parseAckLevel(ack);
}

/** Treats an empty token as unset, so that scripts can always set the variable. */
export function tokenOf({ token }: Pick<ClientFlags, 'token'>): string | undefined {
  const text = token?.trim();
  return text === '' ? undefined : text;
}

/**
 * Returns the `Api` settings for a command that polls a long-running job. `--timeout` limits the whole command, while
 * each request is limited to the default value of `--timeout`.
 */
export function pollingApiOf(flags: ClientFlags): Api {
  return { ...apiOf(flags), timeoutMs: Math.min(flags.timeout, clientFlags.timeout.default) };
}
