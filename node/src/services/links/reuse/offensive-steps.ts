// SPDX-License-Identifier: Apache-2.0
// Keeps offensive words out of derived codes (docs/spec/derived-codes.md). A link may already have such a code, so the
// code stays in its sequence. It only does not end the sequence if it is unused, and a substitute follows it.
import { utf8 } from '@shortlink/common/bytes.ts';
import { joinCode, splitCode } from '@shortlink/common/links/domains.ts';
import { alphabets } from '../../../core/links/codes/code-space.ts';
import { isOffensive } from '../../../core/links/codes/offensive-codes.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';

export interface Step {
  readonly code: string;
  /** If true, no new link gets the code. */
  readonly isSkipped?: true;
}

/** Changing this function would hide the links that exist. */
export function* stepsOf({ sha256 }: Pick<ServiceDependencies, 'sha256'>, codes: Iterable<string>): Generator<Step> {
  const { unambiguous } = alphabets;
  for (const code of codes) {
    const { path, domain } = splitCode(code);
    // The generated part of a renamed code follows its last hyphen.
    const prefix = path.slice(0, path.lastIndexOf('-') + 1);
    let digits = path.slice(prefix.length);
    while (isOffensive(digits)) {
      yield { code: joinCode(prefix + digits, domain), isSkipped: true };
      // The longest code needs more bytes than one hash has.
      const bytes = [...sha256(utf8(`0 ${digits}`)), ...sha256(utf8(`1 ${digits}`))].slice(0, digits.length);
      digits = bytes.map((byte) => unambiguous.charAt(byte % unambiguous.length)).join('');
    }
    yield { code: joinCode(prefix + digits, domain) };
  }
}
