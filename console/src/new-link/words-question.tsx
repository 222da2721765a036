// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { findUrls, splitUrls, wordsAfter } from '../text/typed-urls.ts';
import { Button } from '../ui/button.tsx';
import type { FieldProps } from '../ui/field.tsx';
import { Notice } from '../ui/states.tsx';

/** Asks whether the words after a URL are part of it. The URL is rejected until the user has answered. */
export function WordsQuestion({ value, onChange }: FieldProps): VNode | null {
  const urls = splitUrls(value);
  const url = urls.find((one) => wordsAfter(one) !== undefined);
  if (url === undefined) return null;
  const answer = (meant: string): void => onChange(urls.map((one) => (one === url ? meant : one)).join('\n'));
  const [firstWord = ''] = url.split(/\s/);
  return (
    <Notice
      tone="warn"
      action={
        <>
          <Button onClick={() => answer(findUrls(url)[0] ?? firstWord)}>No, leave it out</Button>
          <Button onClick={() => answer(url.replaceAll(/\s/g, encodeURI))}>Yes, keep it</Button>
        </>
      }
    >
      Is “<bdi>{wordsAfter(url)}</bdi>” part of the URL?
    </Notice>
  );
}
