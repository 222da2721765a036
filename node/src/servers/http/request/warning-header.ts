// SPDX-License-Identifier: Apache-2.0
import { encodedWarningHeader, encodedWarningText, warningHeader, warningText } from '../../shared/warning-text.ts';
import type { Context } from './handler.ts';

/** Returns warnings with a response that has no field for them. */
export function setWarningHeader({ setHeader }: Pick<Context, 'setHeader'>, warnings: readonly string[]): void {
  if (warnings.length === 0) return;
  setHeader(warningHeader, warningText(warnings));
  const encoded = encodedWarningText(warnings);
  if (encoded !== undefined) setHeader(encodedWarningHeader, encoded);
}
