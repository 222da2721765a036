// SPDX-License-Identifier: Apache-2.0
// Encodes replies in RESP 2 and 3 (https://redis.io/docs/latest/develop/reference/protocol-spec/).
import { keyText } from '@shortlink/api/permissions.ts';
import type { ErrorKind, ServiceError } from '@shortlink/common/errors.ts';
import type { ByteString } from '../../ports/cache-peers.ts';
import { tooLargeCode } from '../../services/data/caches/commands/command.ts';

export type Protocol = 2 | 3;

/** A string is a bulk string. RESP 2 sends maps and pushes as arrays, and verbatim text as a bulk string. */
export type Reply =
  | ByteString
  | number
  | bigint
  | null
  | readonly Reply[]
  | { readonly status: string }
  | { readonly error: ByteString }
  /** Alternating keys and values. */
  | { readonly map: readonly Reply[] }
  | { readonly push: readonly Reply[] }
  | { readonly verbatim: ByteString };

const errorCodes: Partial<Record<ErrorKind, string>> = {
  forbidden: 'NOPERM',
  tooLarge: tooLargeCode,
  unavailable: 'TRYAGAIN',
  rateLimited: 'TRYAGAIN',
  overloaded: 'TRYAGAIN',
  timeout: 'TIMEOUT',
};

export function errorReply({ kind, message }: ServiceError): Reply {
  return { error: `${errorCodes[kind] ?? 'ERR'} ${keyText(message)}` };
}

export function encodeReply(reply: Reply, protocol: Protocol): ByteString {
  if (typeof reply === 'string') return `$${reply.length}\r\n${reply}\r\n`;
  if (reply === null) return protocol === 3 ? '_\r\n' : '$-1\r\n';
  if (typeof reply !== 'object') return `:${reply}\r\n`;
  if (isList(reply)) return encodeItems(`*${reply.length}`, reply, protocol);
  if ('status' in reply) return `+${reply.status}\r\n`;
  // Replace line breaks, because an error may quote the client's arguments.
  if ('error' in reply) return `-${reply.error.replaceAll(/[\r\n]/g, ' ')}\r\n`;
  if ('verbatim' in reply)
    return protocol === 3
      ? `=${reply.verbatim.length + 4}\r\ntxt:${reply.verbatim}\r\n`
      : encodeReply(reply.verbatim, 2);
  if ('push' in reply) return encodeItems(`${protocol === 3 ? '>' : '*'}${reply.push.length}`, reply.push, protocol);
  return encodeItems(protocol === 3 ? `%${reply.map.length / 2}` : `*${reply.map.length}`, reply.map, protocol);
}

function isList(reply: Reply): reply is readonly Reply[] {
  return Array.isArray(reply);
}

function encodeItems(header: string, items: readonly Reply[], protocol: Protocol): ByteString {
  let text = `${header}\r\n`;
  for (const item of items) text += encodeReply(item, protocol);
  return text;
}
