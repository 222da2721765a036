// SPDX-License-Identifier: Apache-2.0
// Says what a visitor gets, if the search text is one short URL.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { pastedCode } from '../addresses/short-url.ts';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { linkName } from '../text/link-name.ts';
import { Notice } from '../ui/states.tsx';

const working = new Set<Api.VisitReason>(['redirect', 'alias', 'password', 'confirmation', 'preview']);

export function UrlExplanation({
  text,
  domains,
}: {
  readonly text: string;
  readonly domains: readonly Api.Domain[];
}): VNode | null {
  const url = text.trim();
  return /\s/.test(url) || pastedCode(url, domains) === undefined ? null : <Explanation url={url} />;
}

/** A failure is not shown, because the search below already says that there is no such link. */
function Explanation({ url }: { readonly url: string }): VNode | null {
  const { data, isLoading } = useQuery(url, async (options) => api.explainUrl({ url }, options));
  if (isLoading || data === undefined) return null;
  const { status, location, reason, message, code } = data.target ?? data;
  return (
    <Notice tone={working.has(reason) ? 'good' : 'warn'}>
      <span class="breakable">
        {data.target && 'This URL is an alias. '}
        {location === undefined ? `Visitors get status ${status}` : `Visitors are sent to ${location}`}, because{' '}
        {[message, ...(data.warnings ?? [])].join('; ')}.{' '}
        {code !== undefined && reason !== 'deleted' && (
          <a href={`#/links/${code}`}>
            Open <bdi>{linkName(code)}</bdi>
          </a>
        )}
      </span>
    </Notice>
  );
}
