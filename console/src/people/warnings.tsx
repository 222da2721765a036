// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { capitalize } from '../text/format.ts';
import { Notice } from '../ui/states.tsx';

const startsWithWord = (text: string): boolean => /^[a-z]+ [a-zA-Z]/.test(text);

/** Shows the warnings of a response as sentences. One that starts with a name or an address keeps its case. */
export function Warnings({ warnings = [] }: { readonly warnings: readonly string[] | undefined }): VNode {
  return (
    <>
      {warnings.map((warning) => (
        <Notice key={warning} tone="warn">
          {startsWithWord(warning) ? capitalize(warning) : warning}.
        </Notice>
      ))}
    </>
  );
}
