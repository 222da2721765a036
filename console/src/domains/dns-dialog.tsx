// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { hostsOf } from '@shortlink/client/codes.ts';
import type { VNode } from 'preact';
import { asciiHost, isLoopback, shownHost } from '../addresses/short-url.ts';
import { CopyButton } from '../ui/copy-button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Table } from '../ui/layout.tsx';
import { Notice } from '../ui/states.tsx';
import { dnsRecordFor } from './dns-record.ts';

export function DnsDialog({ domain, onClose }: { readonly domain: Api.Domain; readonly onClose: () => void }): VNode {
  return (
    <Dialog title={`Connect ${shownHost(domain.name)}`} onClose={onClose}>
      <p class="muted">Create these records at your DNS provider.</p>
      <DnsRecords hosts={hostsOf(domain)} />
    </Dialog>
  );
}

export function DnsRecords({ hosts }: { readonly hosts: readonly string[] }): VNode {
  const { type, value } = dnsRecordFor(asciiHost());
  return (
    <>
      <div class="dns-records">
        <Table
          rows={hosts.map((id) => ({ id }))}
          columns={{
            Type: () => <code>{isLoopback() ? 'A' : type}</code>,
            Name: ({ id }) => <Copyable text={id} />,
            Value: () => (isLoopback() ? <span class="muted">Your proxy’s address</span> : <Copyable text={value} />),
          }}
        />
      </div>
      {isLoopback() && (
        <Notice tone="warn">
          The public address is unknown. Set <code>links.publicUrl</code> to see the exact records.
        </Notice>
      )}
      <small>
        {type === 'CNAME' && !isLoopback() && 'A root domain cannot have a CNAME record; use ALIAS or ANAME there. '}
        The proxy at that address needs a certificate for each name, and must pass that name on to Shortlink.
      </small>
    </>
  );
}

function Copyable({ text }: { readonly text: string }): VNode {
  return (
    <span class="copyable">
      <code>{text}</code>
      <CopyButton text={text} isCompact />
    </span>
  );
}
