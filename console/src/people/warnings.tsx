// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useOwnerNames, withNames } from '../state/owner-names.ts';
import { capitalize } from '../text/format.ts';
import { Notice } from '../ui/states.tsx';

const startsWithWord = (text: string): boolean => /^[a-z]+ [a-zA-Z]/.test(text);

/** Shows the warnings of a response as sentences. One that starts with a name or an address keeps its case. */
export function Warnings({ warnings = [] }: { readonly warnings: readonly string[] | undefined }): VNode {
  const nameOf = useOwnerNames();
  return (
    <>
      {warnings.map((warning) => (
        <Notice key={warning} tone="warn">
          {withNames(startsWithWord(warning) ? capitalize(warning) : warning, nameOf)}.
        </Notice>
      ))}
    </>
  );
}
