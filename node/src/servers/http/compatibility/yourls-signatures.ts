// SPDX-License-Identifier: Apache-2.0
// A time-limited signature of YOURLS is the hash of a timestamp and a key. Verifying it needs the key itself, so such keys
// are listed in `auth.yourlsSignaturesFile`. The file grants nothing: the matching key is then authenticated as usual.
import { hash, timingSafeEqual } from 'node:crypto';
import { hourMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';

/** The default of YOURLS_NONCE_LIFE. */
const lifetimeHours = 12;
/** Each key costs an anonymous request two hashes. */
const maxKeys = 100;
/** The default algorithm differs between versions of YOURLS, so the length of the digest selects it. */
const algorithms: ReadonlyMap<number, string> = new Map([
  [32, 'md5'],
  [40, 'sha1'],
  [64, 'sha256'],
  [96, 'sha384'],
  [128, 'sha512'],
]);

/** Returns the keys of a file with one key per line. @throws Error, which quotes no key */
export function parseSignatures(text: string): readonly string[] {
  const lines = text.split(/\r\n?|\n/).map((line) => line.replace(/(?:^|\s)#.*/, '').trim());
  const invalid = lines.findIndex((line) => !/^[\w.~+/=-]{0,512}$/.test(line));
  if (invalid !== -1)
    throw new Error(
      `line ${invalid + 1} of the YOURLS signatures file must contain one signature, without spaces or quotes`,
    );
  const keys = lines.filter((line) => line !== '');
  if (keys.length > maxKeys)
    throw new Error(`the YOURLS signatures file has ${keys.length} signatures, but the limit is ${maxKeys}`);
  return keys;
}

/** Returns the key from which a time-limited signature was computed. @throws ServiceError forbidden */
export function keyOfSignature(keys: readonly string[], signature: string, timestamp: string, nowMs: number): string {
  // Accepting only a number also rules out length extension of the order "key, timestamp".
  const ageMs = /^\d{1,12}(?:\.\d{1,20})?$/.test(timestamp) ? nowMs - Number(timestamp) * 1000 : Infinity;
  if (Math.abs(ageMs) >= lifetimeHours * hourMs)
    throw new ServiceError(
      'forbidden',
      `the timestamp of a time-limited signature must be a Unix time in seconds, within ${lifetimeHours} hours of the server's clock`,
    );
  const given = Buffer.from(signature);
  const algorithm = algorithms.get(given.length);
  const matches = (text: string): boolean =>
    algorithm !== undefined && timingSafeEqual(Buffer.from(hash(algorithm, text)), given);
  const key = keys.find((one) => matches(timestamp + one) || matches(one + timestamp));
  if (key !== undefined) return key;
  throw new ServiceError(
    'forbidden',
    'the time-limited signature matches no key in auth.yourlsSignaturesFile; add the key there, or send it as the signature without a timestamp',
  );
}
