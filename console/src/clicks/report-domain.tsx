// SPDX-License-Identifier: Apache-2.0
// Chooses the domain to which a shared report is limited, and the domain whose brand it has.
import type { Api } from '@shortlink/client';
import { defaultDomain } from '@shortlink/client/codes.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { useDomains } from '../state/domains.ts';
import { useSubmit } from '../state/use-submit.ts';
import { Button } from '../ui/button.tsx';
import { Select } from '../ui/select.tsx';
import { ErrorNotice } from '../ui/states.tsx';
import { apiOf, domainLabel } from './report-subject.ts';

interface DomainProps {
  readonly value: string | undefined;
  readonly onChange: (domain: string | undefined) => void;
}

function optionsOf(names: readonly (string | undefined)[]): readonly (readonly [string, string])[] {
  return [...new Set(names)].filter((name) => name !== undefined).map((name) => [name, domainLabel(name)]);
}

/** The value is undefined for all domains, and null until the sender has chosen. */
export function LimitSelect({
  value,
  onChange,
}: Pick<DomainProps, 'onChange'> & { readonly value: string | undefined | null }): VNode {
  // The value may be a domain that has been removed.
  const names = [defaultDomain, ...useDomains().map(({ name }) => name), value ?? undefined];
  const prompt = value === null ? [[null, 'Choose a domain'] as const] : [];
  return (
    <Select<string | undefined | null>
      label="Domain"
      hint={limitHint(value)}
      options={[...prompt, ...optionsOf(names), [undefined, 'All domains']]}
      value={value}
      onChange={(name) => onChange(name ?? undefined)}
    />
  );
}

function limitHint(value: string | undefined | null): string {
  if (value === null) return 'Readers see only its links.';
  return value === undefined
    ? 'Readers see the matching links of every domain, also those that are added later.'
    : 'Readers never see the links of other domains.';
}

/** Renders nothing if only the default domain's brand is possible. */
export function BrandSelect({ brands, ...props }: DomainProps & { readonly brands: readonly string[] }): VNode | null {
  if (brands.every((name) => name === defaultDomain)) return null;
  return <Select label="Brand" options={[[undefined, 'Automatic'], ...optionsOf(brands)]} {...props} />;
}

export function LimitForm({
  report,
  onDone,
}: {
  readonly report: Api.SharedReport;
  readonly onDone: () => void;
}): VNode {
  const [domain, setDomain] = useState(report.domain);
  const { submit, isBusy, error } = useSubmit(async () => {
    if (domain !== report.domain)
      await apiOf(report.creatorId).updateSharedReport({ id: report.id, body: { domain: domain ?? null } });
    onDone();
  });
  return (
    <form class="stack" aria-label="Domain of the report" onSubmit={submit}>
      <LimitSelect value={domain} onChange={setDomain} />
      <ErrorNotice error={error} />
      <Button variant="primary" isBusy={isBusy}>
        Save and keep the URL
      </Button>
    </form>
  );
}
