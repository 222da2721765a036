// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { hostNameOf, hostsOf } from '@shortlink/client/codes.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { asciiHost, shownHost } from '../addresses/short-url.ts';
import { api } from '../state/api.ts';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { DnsRecords } from './dns-dialog.tsx';
import { ManagedDomainNotice, showDomainWarnings, wwwAdvice } from './domain-dialog.tsx';
import { useHostRelease } from './host-release.tsx';

export function RenameDialog({
  domain,
  onClose,
}: {
  readonly domain: Api.Domain;
  readonly onClose: () => void;
}): VNode {
  const [text, setText] = useState('');
  const current = shownHost(domain.name);
  const host = hostNameOf(text);
  const isNew = host.includes('.') && ![asciiHost(domain.name), ...hostsOf(domain)].includes(host);
  const release = useHostRelease(domain.name, [text]);
  const run = async (): Promise<void> =>
    showDomainWarnings(await api.renameDomain({ domain: domain.name, body: { primaryHost: text } }));
  return (
    <Dialog
      title={`Rename ${current}`}
      action={{ label: 'Rename domain', run, isDisabled: release.isUnconfirmed }}
      onClose={onClose}
    >
      {domain.managed === true && <ManagedDomainNotice />}
      <Field
        label="New host"
        placeholder="go.example.com"
        hint={`Short URLs and QR codes will show this host. Those that use ${current} keep working, so keep its DNS record.`}
        required
        value={text}
        onChange={setText}
      />
      {release.question}
      {isNew && (
        <>
          <p class="muted">Create this record at your DNS provider first.{wwwAdvice(host, hostsOf(domain))}</p>
          <DnsRecords hosts={[host]} />
        </>
      )}
    </Dialog>
  );
}
