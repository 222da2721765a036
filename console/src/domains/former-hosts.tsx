// SPDX-License-Identifier: Apache-2.0
// Lists the hosts that are reserved for short URLs that people may still use, and releases them.
import { toUnicode } from 'punycode';
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { shownHost } from '../addresses/short-url.ts';
import { api } from '../state/api.ts';
import { plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Table } from '../ui/layout.tsx';
import { Notice } from '../ui/states.tsx';
import { useLinkCount } from './link-count.ts';

interface HostRow {
  readonly id: string;
  readonly domain: string;
  readonly state: string;
}

export function FormerHosts({ domains, retiredHosts = [] }: Api.DomainList): VNode | null {
  const [chosen, setChosen] = useState<HostRow>();
  const rows: readonly HostRow[] = [
    ...domains.flatMap(({ name, formerHosts = [] }) =>
      formerHosts.map((id) => ({ id, domain: name, state: `Serves the links of ${shownHost(name)}` })),
    ),
    ...retiredHosts.map(({ host, domain }) => ({ id: host, domain, state: `Retired from ${domain}; returns 404` })),
  ];
  if (rows.length === 0) return null;
  return (
    <div class="card former-hosts">
      <Table
        rows={rows}
        columns={{
          'Former host': ({ id }) => <strong>{toUnicode(id)}</strong>,
          State: ({ state }) => <span class="muted breakable">{state}</span>,
          Actions: (row) => (
            <div class="actions">
              <Button label={`Release ${row.id}`} onClick={() => setChosen(row)}>
                Release
              </Button>
            </div>
          ),
        }}
      />
      {chosen && <ReleaseDialog {...chosen} onClose={() => setChosen(undefined)} />}
    </div>
  );
}

function ReleaseDialog({ id: host, domain, onClose }: HostRow & { readonly onClose: () => void }): VNode {
  const links = useLinkCount(domain);
  const action = { label: 'Release host', isDangerous: true, run: async () => api.releaseHost({ host }) };
  return (
    <Dialog title={`Release ${host}?`} action={action} onClose={onClose}>
      <Notice tone="warn">
        On this host, the short URLs of {links ? plural(links, 'link') : 'its links'} can then fail or lead to other
        links.
      </Notice>
      <p class="muted">The host will serve the default domain like any unassigned host, and any domain can take it.</p>
    </Dialog>
  );
}
