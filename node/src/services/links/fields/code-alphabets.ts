// SPDX-License-Identifier: Apache-2.0
// Applies `links.unambiguousCodes` to derived codes (docs/spec/derived-codes.md).
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { alphabets } from '../../../core/links/codes/code-space.ts';
import type { Alphabet } from '../../../core/links/codes/code-space.ts';
import type { Sha256 } from '../../shared/dependencies.ts';
import type { LinkPolicy } from './link-fields.ts';

/** Returns the alphabet of new codes, followed by the one that a node with the opposite setting may have used. */
export function alphabetsOf(policy: LinkPolicy): readonly [Alphabet, Alphabet] {
  return policy.unambiguousCodes === true ? ['unambiguous', 'full'] : ['full', 'unambiguous'];
}

/**
 * Replaces the digits that the alphabet lacks. The others are kept, so both forms of a code are usually in one shard.
 * Changing this function would hide the links that exist.
 */
export function inAlphabet(sha256: Sha256, digits: string, alphabet: Alphabet): string {
  if (alphabet === 'full') return digits;
  let hash: Uint8Array | undefined;
  return digits.replaceAll(/[01lo]/g, (_, index: number) => {
    hash ??= sha256(utf8(digits));
    const byte = defined(hash[index % hash.length], 'byte of a hash');
    return alphabets.unambiguous.charAt(byte % alphabets.unambiguous.length);
  });
}
