// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { defaultDomain } from '@shortlink/client/codes.ts';
import type { VNode } from 'preact';
import { readableHostOf } from '../text/primary-hosts.ts';
import { Select } from '../ui/select.tsx';

interface DomainSelectProps {
  readonly label: string;
  readonly domains: readonly Api.Domain[];
  readonly value: string;
  readonly onChange: (name: string) => void;
}

/** Renders nothing while there is only the default domain. */
export function DomainSelect({ domains, ...props }: DomainSelectProps): VNode | null {
  // A member's list lacks a restricted default domain, which is still the initial choice.
  const names = [...new Set([defaultDomain, ...domains.map(({ name }) => name)])];
  const options = names.map((name) => [name, name === defaultDomain ? 'Default' : readableHostOf(name)] as const);
  return names.length > 1 ? <Select options={options} {...props} /> : null;
}
