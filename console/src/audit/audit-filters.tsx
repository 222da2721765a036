// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { percentDecoded } from '@shortlink/client/codes.ts';
import type { EventQuery } from '@shortlink/client/event-pages.ts';
import { hourMs } from '@shortlink/common/durations.ts';
import type { VNode } from 'preact';
import { pastedCode } from '../addresses/short-url.ts';
import { ActorName } from '../owners/owner-name.tsx';
import { setParam } from '../state/route.ts';
import { Field } from '../ui/field.tsx';
import { Icon } from '../ui/icon.tsx';
import { Select } from '../ui/select.tsx';
import { eventLabels } from './event-text.tsx';

const periods = [
  ['', 'Any time'],
  ['1', 'Last hour'],
  ['24', 'Last 24 hours'],
  ['168', 'Last 7 days'],
  ['720', 'Last 30 days'],
] as const;

export function filterOf(params: URLSearchParams, domains: readonly Api.Domain[]): EventQuery {
  const text = params.get('code')?.trim() ?? '';
  const code = pastedCode(text, domains) ?? percentDecoded(text).replace(/^\//, '');
  const actor = params.get('actor');
  const type = params.get('type');
  const hours = Number(params.get('hours'));
  return {
    ...(code && { code }),
    ...(actor && { actor }),
    ...(type && { type: [type as Api.EventType] }),
    ...(hours > 0 && { since: new Date(Date.now() - hours * hourMs).toISOString() }),
  };
}

export function AuditFilters({ params }: { readonly params: URLSearchParams }): VNode {
  const bound = (name: string) => ({
    value: params.get(name) ?? '',
    onChange: (value: string) => setParam(name, value),
  });
  const actor = params.get('actor');
  return (
    <search class="audit-filters">
      <Field label="Link" placeholder="Code or short URL" {...bound('code')} />
      <Select label="Event" options={[['', 'All except clicks'], ...Object.entries(eventLabels)]} {...bound('type')} />
      <Select<string> label="Period" options={periods} {...bound('hours')} />
      {actor && (
        <button type="button" class="chip" aria-pressed onClick={() => setParam('actor')}>
          By <ActorName id={actor} /> <Icon name="close" />
        </button>
      )}
    </search>
  );
}
