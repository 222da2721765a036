// SPDX-License-Identifier: Apache-2.0
import { X509Certificate, createPrivateKey } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { defined } from '@shortlink/common/assert.ts';
import { FollowedFiles } from '../adapters/system/followed-files.ts';
import type { FollowEvents } from '../adapters/system/followed-files.ts';

export type TlsPart = 'ca' | 'cert' | 'key';

const words: Readonly<Record<TlsPart, string>> = { ca: 'a CA', cert: 'a certificate', key: 'its key' };
const certificateStart = /^(?=-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----)/m;

/**
 * Reads a certificate and its key, and a CA where one is named, and reads them again when they change.
 * @throws Error when they cannot be read or do not belong together
 */
export function followTls<P extends TlsPart>(
  files: Readonly<Record<P, string>>,
  events: FollowEvents<Readonly<Record<P, Buffer>>>,
  intervalMs?: number,
): FollowedFiles<Readonly<Record<P, Buffer>>> {
  const parts = Object.keys(files) as P[];
  const paths = parts.map((part) => files[part]);
  const parse = (contents: readonly (Buffer | undefined)[]): Readonly<Record<P, Buffer>> => {
    const missing = paths.filter((_, i) => contents[i] === undefined);
    if (missing.length > 0) throw new Error(`certificates are missing: ${missing.join(', ')}`);
    const read = parts.map((part, i) => ({ part, path: files[part], bytes: defined(contents[i], 'a file') }));
    return parseTls(read);
  };
  return new FollowedFiles(paths, parse, events, intervalMs);
}

/** Returns the contents of the files as TLS takes them. @throws Error when they cannot be used, or do not belong together */
export function parseTls<P extends TlsPart>(
  files: readonly { readonly part: P; readonly path: string; readonly bytes: Buffer }[],
): Readonly<Record<P, Buffer>> {
  const read = Object.fromEntries(files.map(({ part, bytes }) => [part, withoutSeams(bytes)]));
  try {
    checkTls(read);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const paths = files.map(({ path }) => path).join(', ');
    const expected = files
      .map(({ part }) => words[part])
      .join(', ')
      .replace(/, ([^,]*)$/, ' and $1');
    throw new Error(`${paths} ${files.length === 1 ? 'is' : 'are'} not ${expected} in PEM: ${reason}`, { cause });
  }
  return read as Record<P, Buffer>;
}

/** Mends what `cat` leaves between two files, and OpenSSL does not get past: a missing line end, or a byte-order mark. */
function withoutSeams(pem: Buffer): Buffer {
  const text = pem
    .toString('latin1')
    .replaceAll('\u00EF\u00BB\u00BF-----BEGIN ', '-----BEGIN ')
    .replaceAll(/^-----END [A-Z\d ]+-----(?=[^\r\n])/gm, '$&\n');
  return Buffer.from(text, 'latin1');
}

/** Finds errors now that would otherwise appear with the first connection. @throws Error */
function checkTls(tls: Readonly<Partial<Record<TlsPart, Buffer>>>): void {
  const { ca, cert, key } = tls;
  createSecureContext(tls);
  // Node.js takes the CAs up to the first one that it cannot read, and says nothing of the rest.
  if (ca !== undefined && certificatesIn(ca).length === 0) throw new Error('the file of the CA holds no certificate');
  // OpenSSL compares a key only with a certificate of the same algorithm.
  if (cert !== undefined && key !== undefined && !new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
    throw new Error('the key is not that of the certificate');
}

/** @throws Error when one of them is damaged */
function certificatesIn(pem: Buffer): readonly X509Certificate[] {
  return pem
    .toString('latin1')
    .split(certificateStart)
    .filter((block) => certificateStart.test(block))
    .map((block) => new X509Certificate(block));
}
