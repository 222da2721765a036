// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { defaultDomain, hostNameOf } from '@shortlink/client/codes.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { defaultHost } from '../addresses/short-url.ts';
import { completeUrl } from '../link/typed-urls.ts';
import { api } from '../state/api.ts';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { Notice } from '../ui/states.tsx';
import { useCreatorsField } from './creators-field.tsx';
import { DomainSwitches } from './domain-switches.tsx';
import type { SwitchChanges } from './domain-switches.tsx';

interface DomainDialogProps {
  /** Without it, the dialog adds a domain. */
  readonly domain?: Api.Domain;
  readonly suggestedName?: string;
  readonly onSaved?: (domain: Api.Domain) => void;
  readonly onClose: () => void;
}

function itemsOf(text: string, separator: RegExp): readonly string[] {
  return text.split(separator).flatMap((item) => item.trim() || []);
}

export function ManagedDomainNotice(): VNode {
  return (
    <Notice tone="warn">
      This domain is managed by Kubernetes, so changes will be reverted. Change <code>spec.domains</code> in the
      ShortLinkCluster instead.
    </Notice>
  );
}

export function DomainDialog({ domain, suggestedName = '', onSaved, onClose }: DomainDialogProps): VNode {
  const [name, setName] = useState(domain?.name ?? suggestedName);
  const [aliases, setAliases] = useState(domain?.aliases.join(', ') ?? '');
  const [rootUrl, setRootUrl] = useState(domain?.rootUrl ?? '');
  const [notFoundUrl, setNotFoundUrl] = useState(domain?.notFoundUrl ?? '');
  const storedReserved = domain?.reservedCodes?.join(', ') ?? '';
  const creators = useCreatorsField(domain?.creators);
  const [reserved, setReserved] = useState(storedReserved);
  const [switches, setSwitches] = useState<SwitchChanges>({});
  const run = async (): Promise<void> => {
    const host = name.trim().replaceAll(/^https?:\/\/|\/$/gi, '');
    if (domain === undefined && (await api.listDomains()).domains.some((one) => one.name === hostNameOf(host)))
      throw new Error(`the domain ${host} already exists`);
    const body = {
      ...switches,
      aliases: itemsOf(aliases, /[\s,;]/),
      // An omitted list is kept, and nodes of release 0.4 reject these fields.
      creators: await creators.read(),
      ...(reserved !== storedReserved && { reservedCodes: itemsOf(reserved, /[\s,;]/) }),
      ...(rootUrl.trim() && { rootUrl: completeUrl(rootUrl) }),
      ...(notFoundUrl.trim() && { notFoundUrl: completeUrl(notFoundUrl) }),
    };
    const saved = await api.putDomain({ domain: host, body });
    onSaved?.(saved);
  };
  const [title, label] = domain
    ? [`Edit ${domain.name === defaultDomain ? defaultHost : domain.name}`, 'Save']
    : ['New domain', 'Add domain'];
  const warning = 'Links of the default domain stop working on this host and its aliases.';
  return (
    <Dialog title={title} action={{ label, run }} onClose={onClose}>
      {domain?.managed === true && <ManagedDomainNotice />}
      {!domain && (
        <Field label="Host" placeholder="go.example.com" hint={warning} required value={name} onChange={setName} />
      )}
      {domain?.name !== defaultDomain && (
        <Field label="Aliases" hint="Further hosts that serve the same links." value={aliases} onChange={setAliases} />
      )}
      <Field label="Home page" type="url" hint="Where the path / leads." value={rootUrl} onChange={setRootUrl} />
      <Field
        label="Unknown codes"
        type="url"
        hint="Where they lead instead of a 404 page."
        value={notFoundUrl}
        onChange={setNotFoundUrl}
      />
      {creators.field}
      <Field
        label="Reserved codes"
        hint="Codes that only administrators can use, such as login, in any letter case."
        value={reserved}
        onChange={setReserved}
      />
      <DomainSwitches domain={domain} changes={switches} onChange={setSwitches} />
    </Dialog>
  );
}
