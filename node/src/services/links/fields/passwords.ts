// SPDX-License-Identifier: Apache-2.0
// Hashes and verifies the passwords of links. A stored hash is `scrypt$14$8$1$SALT$KEY`, in hexadecimal.
import { defined } from '@shortlink/common/assert.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { fitsUtf8, fromHex, toHex, utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { LinkAttributeChanges } from '@shortlink/common/links/link-attributes.ts';
import { rebuiltOf } from '../../../core/backup/backup-heads.ts';
import type { Scrypt } from '../../../ports/scrypt.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { requestKey } from '../../shared/idempotency-keys.ts';
import type { Keyed } from '../../shared/idempotency-keys.ts';

export interface PasswordChange {
  /** Null removes the password. */
  readonly password?: string | null | undefined;
}

const hashPrefix = 'scrypt$14$8$1$';
const hashPattern = /^scrypt\$14\$8\$1\$([\da-f]{32})\$([\da-f]{64})$/;
const saltBytes = 16;

/** Protects a link whose password is unknown. No password derives a key of zeros. */
export const unknownPasswordHash = `${hashPrefix}${'0'.repeat(32)}$${'0'.repeat(64)}`;

/** Normalizes a typed password, because keyboards may add trailing spaces and encode accents in different ways. */
function normalize(password: string): string {
  return password.trim().normalize('NFC');
}

export function isPasswordHash(text: string): boolean {
  return hashPattern.test(text);
}

/**
 * Replaces `password` with `passwordHash`. The salt is derived from the request's idempotency key and from `scope`,
 * which distinguishes the links of one request. A retry therefore produces the same hash and the same request
 * fingerprint. The fingerprint is computed from the scrypt hash, so no fast hash of the password itself is stored.
 * @throws ServiceError invalid or overloaded
 */
export async function withPasswordHash<Fields extends LinkAttributeChanges & PasswordChange>(
  { scrypt, sha256, random, shards }: ServiceDependencies,
  fields: Fields,
  keyed: Keyed,
  scope: string,
): Promise<Fields> {
  const { password } = fields;
  if (password === undefined) return fields;
  if (password === null) return { ...fields, password: undefined, passwordHash: null };
  const text = normalize(password);
  // An empty password is rejected instead of ignored, so that an unset variable in a script cannot create an
  // unprotected link.
  if (text === '' || !fitsUtf8(text, limits.passwordMaxBytes) || !text.isWellFormed() || /\p{Cc}/u.test(text)) {
    const message = `the password must be 1 to ${limits.passwordMaxBytes} bytes, without line breaks or control characters`;
    throw new ServiceError('invalid', message, { field: 'password' });
  }
  // Unlike the cluster's ID, its origin stays the same across a restore.
  const { origin } = rebuiltOf(currentMap(shards));
  const seed = new ByteWriter().text(origin).bytes(requestKey(keyed, random)).text(scope);
  const salt = sha256(seed.finish()).slice(0, saltBytes);
  const key = await defined(scrypt, 'scrypt')(utf8(text), salt);
  return { ...fields, password: undefined, passwordHash: `${hashPrefix}${toHex(salt)}$${toHex(key)}` };
}

/** @throws ServiceError overloaded */
export async function isPassword(scrypt: Scrypt, passwordHash: string, password: string): Promise<boolean> {
  const [, salt, key] = hashPattern.exec(passwordHash) ?? [];
  if (salt === undefined || key === undefined) return false;
  const derived = await scrypt(utf8(normalize(password)), fromHex(salt));
  return fromHex(key).reduce((difference, byte, i) => difference | (byte ^ (derived[i] ?? 0)), 0) === 0;
}
