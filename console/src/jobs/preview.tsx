// SPDX-License-Identifier: Apache-2.0
// Shows what an action on many links would do, before it starts.
import type { Api } from '@shortlink/client';
import { examplesMax } from '@shortlink/client/link-examples.ts';
import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { detectSignOut } from '../state/session.ts';
import { errorText } from '../text/error-text.ts';
import { formatNumber } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { readableUrl } from '../text/readable-url.ts';
import { Button } from '../ui/button.tsx';
import { Notice } from '../ui/states.tsx';

interface Preview<T> {
  readonly data?: T;
  readonly error?: unknown;
  readonly retry: () => void;
}

/** Unlike a query, a preview loads only once, because it may scan every link and must not change while it is read. */
export function usePreview<T>(load: (signal: AbortSignal) => Promise<T>): Preview<T> {
  const [result, setResult] = useState<Omit<Preview<T>, 'retry'>>({});
  const [attempt, setAttempt] = useState(0);
  useEffect(() => {
    const controller = new AbortController();
    setResult({});
    load(controller.signal).then(
      (data) => setResult({ data }),
      (error: unknown) => {
        detectSignOut(error);
        setResult({ error });
      },
    );
    return () => controller.abort();
  }, [attempt]);
  return { ...result, retry: () => setAttempt(attempt + 1) };
}

interface PreviewedProps<T> {
  readonly preview: Preview<T>;
  readonly children: (data: T) => ComponentChildren;
}

export function Previewed<T>({ preview: { data, error, retry }, children }: PreviewedProps<T>): VNode {
  if (error !== undefined)
    return (
      <Notice tone="bad" action={<Button onClick={retry}>Try again</Button>}>
        {errorText(error)}
      </Notice>
    );
  return (
    <div class="action-preview" aria-live="polite">
      {data === undefined ? <p class="muted">Counting the links…</p> : children(data)}
    </div>
  );
}

/** Lists the first of `count` links. */
export function LinkExamples({
  links,
  count = links.length,
}: {
  readonly links: readonly Api.MatchingLink[];
  readonly count?: number;
}): VNode | null {
  const shown = links.slice(0, examplesMax);
  if (shown.length === 0) return null;
  return (
    <ul class="link-examples" aria-label="Affected links">
      {shown.map((link) => (
        <li key={link.code}>
          <LinkExample link={link} />
        </li>
      ))}
      {count > shown.length && <li class="muted">and {formatNumber(count - shown.length)} more</li>}
    </ul>
  );
}

export function LinkExample({ link: { code, url } }: { readonly link: Api.MatchingLink }): VNode {
  return (
    <>
      <strong class="truncate">{linkName(code)}</strong>{' '}
      <bdi class="muted truncate" title={url}>
        {readableUrl(url).replace(/^https:\/\//, '')}
      </bdi>
    </>
  );
}
