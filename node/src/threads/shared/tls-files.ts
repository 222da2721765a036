// SPDX-License-Identifier: Apache-2.0
import { X509Certificate, createPrivateKey } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { defined } from '@shortlink/common/assert.ts';
import { WatchedFiles } from '../../adapters/system/watched-files.ts';
import type { WatchedFileEvents } from '../../adapters/system/watched-files.ts';

export type TlsPart = 'ca' | 'cert' | 'key';

const descriptions: Readonly<Record<TlsPart, string>> = { ca: 'a CA', cert: 'a certificate', key: 'its key' };
const certificateStart = /^(?=-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----)/m;

export interface TlsRules {
  /**
   * Allows a CA file that contains no certificates. With such a file, the server rejects every client that presents a
   * certificate.
   */
  readonly allowEmptyCa?: boolean;
  /**
   * The CA that is already in use. It is not checked again, so that a problem with the CA cannot block the reload of a
   * renewed certificate.
   */
  readonly knownCa?: Buffer | undefined;
}

export interface TlsEvents<T> extends WatchedFileEvents<T> {
  /**
   * Called if the files have a problem at startup. The files are used anyway, because there are no previous files to
   * fall back on, and some connections may still work.
   */
  readonly onProblem: (problem: Error) => void;
}

export interface ParsedTls<P extends TlsPart> {
  readonly tls: Readonly<Record<P, Buffer>>;
  /** A problem that Node.js accepts silently but that makes connections fail later. */
  readonly problem: Error | undefined;
}

/**
 * Loads a certificate, its key and an optional CA, and reloads them when they change. If the changed files have a flaw,
 * the previous ones stay in use.
 * @throws Error if the files cannot be read or do not match
 */
export function watchTls<P extends TlsPart>(
  files: Readonly<Record<P, string>>,
  options: TlsEvents<Readonly<Record<P, Buffer>>> & TlsRules,
  intervalMs?: number,
): WatchedFiles<Readonly<Record<P, Buffer>>> {
  const parts = Object.keys(files) as P[];
  const paths = parts.map((part) => files[part]);
  let inUse: Readonly<Partial<Record<TlsPart, Buffer>>> | undefined;
  const parse = (contents: readonly (Buffer | undefined)[]): Readonly<Record<P, Buffer>> => {
    const missing = paths.filter((_, i) => contents[i] === undefined);
    if (missing.length > 0) throw new Error(`certificates are missing: ${missing.join(', ')}`);
    const read = parts.map((part, i) => ({ part, path: files[part], bytes: defined(contents[i], 'a file') }));
    const { tls, problem } = parseTls(read, { ...options, knownCa: inUse?.ca });
    if (problem !== undefined && inUse !== undefined) throw problem;
    if (problem !== undefined) options.onProblem(problem);
    inUse = tls;
    return tls;
  };
  return new WatchedFiles(paths, parse, options, intervalMs);
}

/**
 * Returns the file contents as TLS options.
 * @throws Error if Node.js rejects them
 */
export function parseTls<P extends TlsPart>(
  files: readonly { readonly part: P; readonly path: string; readonly bytes: Buffer }[],
  rules: TlsRules,
): ParsedTls<P> {
  const tls = Object.fromEntries(files.map(({ part, bytes }) => [part, repairConcatenatedPem(bytes)])) as Record<
    P,
    Buffer
  >;
  const errorOf = (check: () => unknown): Error | undefined => {
    try {
      check();
      return undefined;
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause);
      const paths = files.map(({ path }) => path).join(', ');
      const expected = files
        .map(({ part }) => descriptions[part])
        .join(', ')
        .replace(/, ([^,]*)$/, ' and $1');
      return new Error(`${paths} ${files.length === 1 ? 'is' : 'are'} not ${expected} in PEM: ${reason}`, { cause });
    }
  };
  const rejection = errorOf(() => createSecureContext(tls));
  if (rejection !== undefined) throw rejection;
  return { tls, problem: errorOf(() => checkTls(tls, rules)) };
}

/**
 * Repairs two defects that result from concatenating PEM files and that OpenSSL cannot parse: a missing line break and
 * an embedded byte-order mark.
 */
function repairConcatenatedPem(pem: Buffer): Buffer {
  const text = pem
    .toString('latin1')
    .replaceAll('\u00EF\u00BB\u00BF-----BEGIN ', '-----BEGIN ')
    .replaceAll(/^-----END [A-Z\d ]+-----(?=[^\r\n])/gm, '$&\n');
  return Buffer.from(text, 'latin1');
}

/**
 * Detects errors that would otherwise appear only on the first connection.
 * @throws Error
 */
function checkTls({ ca, cert, key }: Readonly<Partial<Record<TlsPart, Buffer>>>, rules: TlsRules): void {
  const isNewCa = ca !== undefined && rules.knownCa?.equals(ca) !== true;
  // Parse every CA certificate here, because Node.js silently ignores the first unreadable one and all that follow it.
  if (isNewCa && certificatesIn(ca).length === 0 && rules.allowEmptyCa !== true)
    throw new Error('the CA file contains no certificate');
  // Check the key explicitly, because OpenSSL detects a mismatch only if the key and the certificate use the same
  // algorithm.
  if (cert !== undefined && key !== undefined && !new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
    throw new Error('the private key does not match the certificate');
}

/** @throws Error if a certificate is malformed */
export function certificatesIn(pem: Buffer): readonly X509Certificate[] {
  return pem
    .toString('latin1')
    .split(certificateStart)
    .filter((block) => certificateStart.test(block))
    .map((block) => new X509Certificate(block));
}
