// SPDX-License-Identifier: Apache-2.0
// Lets the user choose the encoding of a file that is not UTF-8, by the look of its text.
import type { VNode } from 'preact';
import { Button } from '../ui/button.tsx';
import { encodings, previewIn } from './encodings.ts';
import { changeImport } from './import-session.ts';
import type { ImportSession } from './import-session.ts';

interface Props {
  readonly sample: Uint8Array;
  readonly session: ImportSession;
}

export function EncodingChoice({ sample, session: { settings } }: Props): VNode {
  return (
    <>
      <p class="muted">Choose the encoding in which your text is correct, or save the file as “CSV UTF-8” in Excel.</p>
      <div class="import-encodings" role="group" aria-label="Encodings">
        {encodings.map(([encoding, name]) => (
          <Button key={encoding} onClick={() => changeImport({ settings: { ...settings, encoding } })}>
            <bdi class="truncate">{previewIn(encoding, sample)}</bdi>
            <small>{name}</small>
          </Button>
        ))}
      </div>
    </>
  );
}
