// SPDX-License-Identifier: Apache-2.0
/**
 * Derives 32 bytes from a password with scrypt (RFC 7914), with N = 2^14, r = 8 and p = 1.
 * @throws ServiceError overloaded if too many calls are waiting
 */
export type Scrypt = (password: Uint8Array, salt: Uint8Array) => Promise<Uint8Array>;
