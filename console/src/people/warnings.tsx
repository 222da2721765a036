// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { Notice } from '../ui/states.tsx';

/** Shows the warnings of a response as sentences. One that starts with a name or an address keeps its case. */
export function Warnings({ warnings = [] }: { readonly warnings: readonly string[] | undefined }): VNode {
  return (
    <>
      {warnings.map((warning) => (
        <Notice key={warning} tone="warn">
          {warning.replace(/^[a-z](?=[a-z]* [a-zA-Z])/, (letter) => letter.toUpperCase())}.
        </Notice>
      ))}
    </>
  );
}
