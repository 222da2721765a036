// SPDX-License-Identifier: Apache-2.0
// Returns the warnings of a query, such as that its link is an alias, together with its result.
import { JsonText, StreamedText } from '../request/handler.ts';
import type { Context } from '../request/handler.ts';
import { setWarningHeader } from '../request/warning-header.ts';

const warningsMax = 10;
/** Proxies limit the size of response headers. */
const warningMaxLength = 500;

/** Adds `warnings` to a JSON response. A file has no place for them, so a header has the first. */
export function withQueryWarnings<Input, Output extends object>(
  handle: (input: Input, context: Context) => Promise<Output>,
): (input: Input, context: Context) => Promise<Output> {
  return async (input, context) => {
    const warnings = new Set<string>();
    const onWarning = (message: string): void => {
      if (warnings.size < warningsMax) warnings.add(message.slice(0, warningMaxLength));
    };
    const output = await handle(input, { ...context, options: { ...context.options, onWarning } });
    const [first] = warnings;
    if (first === undefined) return output;
    if (!(output instanceof JsonText || output instanceof StreamedText)) return { ...output, warnings: [...warnings] };
    setWarningHeader(context, [first]);
    return output;
  };
}
