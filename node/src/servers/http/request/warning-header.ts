// SPDX-License-Identifier: Apache-2.0
import type { Context } from './handler.ts';

/** Proxies limit the size of response headers. */
const headerMaxLength = 2000;

/** Returns warnings with a response that has no field for them. */
export function setWarningHeader({ setHeader }: Pick<Context, 'setHeader'>, warnings: readonly string[]): void {
  if (warnings.length === 0) return;
  const text = warnings.join('; ').slice(0, headerMaxLength);
  setHeader('x-shortlink-warning', text.replaceAll('’', "'").replaceAll(/[^ -~]/gu, '?'));
}
