// SPDX-License-Identifier: Apache-2.0
// Lists the domains, and adds, changes and removes them.
import type { Api } from '@shortlink/client';
import { defaultDomain, hostNameOf } from '@shortlink/client/codes.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { completeUrl } from '../link/draft.ts';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { PageHeader, Table } from '../ui/layout.tsx';
import { Loaded } from '../ui/states.tsx';

export function DomainsPage(): VNode {
  const query = useQuery('domains', async (options) => api.listDomains({}, options));
  const [dialog, setDialog] = useState<VNode>();
  const close = (): void => setDialog(undefined);
  const actions = (domain: Api.Domain): VNode => (
    <div class="badges">
      <Button label={`Edit ${domain.name}`} onClick={() => setDialog(<DomainDialog domain={domain} onClose={close} />)}>
        Edit
      </Button>
      {domain.name !== defaultDomain && (
        <Button
          label={`Remove ${domain.name}`}
          onClick={() => setDialog(<RemoveDialog name={domain.name} onClose={close} />)}
        >
          Remove
        </Button>
      )}
    </div>
  );
  const destination = (url: string | undefined): VNode => (
    <span class={url ? 'breakable' : 'breakable muted'}>{url ?? '404 page'}</span>
  );
  return (
    <>
      <PageHeader title="Domains" subtitle="Each domain has its own codes. Point its DNS record at the redirect port.">
        <Button variant="primary" icon="plus" onClick={() => setDialog(<DomainDialog onClose={close} />)}>
          New domain
        </Button>
      </PageHeader>
      <Loaded query={query} subject="domains">
        {({ domains }) => (
          <div class="card">
            <Table
              rows={domains.map((domain) => ({ ...domain, id: domain.name }))}
              columns={{
                Domain: ({ name, aliases }) => (
                  <>
                    <strong>{name === defaultDomain ? 'Default' : name}</strong>
                    <small>{name === defaultDomain ? 'All other hosts' : aliases.join(', ')}</small>
                  </>
                ),
                'Home page': ({ rootUrl, notFoundUrl }) => destination(rootUrl ?? notFoundUrl),
                'Unknown codes': ({ notFoundUrl }) => destination(notFoundUrl),
                Actions: actions,
              }}
            />
          </div>
        )}
      </Loaded>
      {dialog}
    </>
  );
}

function DomainDialog({ domain, onClose }: { readonly domain?: Api.Domain; readonly onClose: () => void }): VNode {
  const [name, setName] = useState(domain?.name ?? '');
  const [aliases, setAliases] = useState(domain?.aliases.join(', ') ?? '');
  const [rootUrl, setRootUrl] = useState(domain?.rootUrl ?? '');
  const [notFoundUrl, setNotFoundUrl] = useState(domain?.notFoundUrl ?? '');
  const run = async (): Promise<void> => {
    const host = name.trim().replaceAll(/^https?:\/\/|\/$/gi, '');
    if (domain === undefined && (await api.listDomains()).domains.some((one) => one.name === hostNameOf(host)))
      throw new Error(`the domain ${host} already exists`);
    const body = {
      aliases: aliases.split(/[\s,;]+/).filter((alias) => alias !== ''),
      ...(rootUrl.trim() && { rootUrl: completeUrl(rootUrl) }),
      ...(notFoundUrl.trim() && { notFoundUrl: completeUrl(notFoundUrl) }),
    };
    await api.putDomain({ domain: host, body });
  };
  const [title, label] = domain ? [`Edit ${domain.name}`, 'Save'] : ['New domain', 'Add domain'];
  const warning = 'Links of the default domain stop working on this host and its aliases.';
  return (
    <Dialog title={title} action={{ label, run }} onClose={onClose}>
      {!domain && (
        <Field label="Host" placeholder="go.example.com" hint={warning} required value={name} onChange={setName} />
      )}
      {domain?.name !== defaultDomain && (
        <Field label="Aliases" hint="Further hosts that serve the same links." value={aliases} onChange={setAliases} />
      )}
      <Field label="Home page" hint="Where the path / leads." value={rootUrl} onChange={setRootUrl} />
      <Field
        label="Unknown codes"
        hint="Where they lead instead of a 404 page."
        value={notFoundUrl}
        onChange={setNotFoundUrl}
      />
    </Dialog>
  );
}

function RemoveDialog({ name, onClose }: { readonly name: string; readonly onClose: () => void }): VNode {
  const action = { label: 'Remove domain', isDangerous: true, run: async () => api.deleteDomain({ domain: name }) };
  return (
    <Dialog title={`Remove ${name}?`} action={action} onClose={onClose}>
      <p class="muted">
        Its hosts will serve the default domain. Its links are kept, and work again if you add the domain again.
      </p>
    </Dialog>
  );
}
