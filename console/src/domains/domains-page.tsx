// SPDX-License-Identifier: Apache-2.0
// Lists the domains, and adds, changes, renames and removes them.
import { toUnicode } from 'punycode';
import type { Api } from '@shortlink/client';
import { defaultDomain, hostsOf } from '@shortlink/client/codes.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { AddressWarning } from '../addresses/address-warning.tsx';
import { asciiHost, shownHost } from '../addresses/short-url.ts';
import { UnknownCodesLink, UnknownCodesPage, useUnknownCodes } from '../attention/unknown-codes-page.tsx';
import { KubernetesBadge } from '../link/managed.tsx';
import { useCoveredLinks } from '../owners/covered-links.ts';
import { api } from '../state/api.ts';
import { route } from '../state/route.ts';
import { canAdminister } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { useQuery } from '../state/use-query.ts';
import { workspaceOwner } from '../state/workspace.ts';
import { plural } from '../text/format.ts';
import { readableUrl } from '../text/readable-url.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { PageHeader, Table } from '../ui/layout.tsx';
import { Menu } from '../ui/menu.tsx';
import { onDemand } from '../ui/on-demand.tsx';
import { Loaded, Notice } from '../ui/states.tsx';
import { DnsDialog } from './dns-dialog.tsx';
import { DomainDialog, ManagedDomainNotice } from './domain-dialog.tsx';
import { FormerHosts } from './former-hosts.tsx';
import { RenameDialog } from './rename-dialog.tsx';
import { domainsPerPage, domainsWith } from './shown-domains.ts';

const SiteDialog = onDemand(async () => (await import('../domain-site/site-dialog.tsx')).SiteDialog);

/** Counts the links of the list that the count leads to. Returns undefined if search is unavailable. */
async function countLinks(domain: string, options: { signal: AbortSignal }): Promise<number | undefined> {
  const query = { domain, creatorId: workspaceOwner(), includeTotal: true, limit: 1 };
  const page = await api.searchLinks(query, options).catch(() => undefined);
  return page?.complete ? page.total : undefined;
}

/** Editors see the list without its controls, to reach the unknown codes of each domain. */
export function DomainsPage(): VNode {
  const domain = useStore(route).path.split('/')[2];
  return domain ? <UnknownCodesPage key={domain} domain={domain} /> : <DomainList />;
}

function DomainList(): VNode {
  const unknownCodes = useUnknownCodes();
  const links = useCoveredLinks(workspaceOwner());
  const query = useQuery('domains', async (options) => api.listDomains({}, options));
  const [dialog, setDialog] = useState<VNode>();
  const [filter, setFilter] = useState('');
  const [shown, setShown] = useState(domainsPerPage);
  const isLong = (query.data?.domains.length ?? 0) > domainsPerPage;
  const matching = domainsWith(query.data?.domains ?? [], isLong ? filter : '');
  const close = (): void => setDialog(undefined);
  const showDns = (domain: Api.Domain): void => setDialog(<DnsDialog domain={domain} onClose={close} />);
  const add = (): void => {
    let added: Api.Domain | undefined;
    setDialog(
      <DomainDialog onSaved={(domain) => (added = domain)} onClose={() => (added ? showDns(added) : close())} />,
    );
  };
  return (
    <>
      <PageHeader
        title="Domains"
        subtitle={`Serve short links under your own names. Each domain has its own codes. The link counts cover ${links}.`}
      >
        {canAdminister() && (
          <Button variant="primary" icon="plus" onClick={add}>
            New domain
          </Button>
        )}
      </PageHeader>
      {isLong && <Field label="Find a domain" value={filter} onChange={setFilter} />}
      <Loaded query={query} subject="domains">
        {() => (
          <div class="card">
            <Table
              rows={matching.slice(0, shown).map((domain) => ({ ...domain, id: domain.name }))}
              columns={{
                Domain: (domain) => <DomainName {...domain} />,
                'Home page': ({ rootUrl, notFoundUrl }) => destination(rootUrl ?? notFoundUrl),
                'Not-found page': ({ notFoundUrl }) => destination(notFoundUrl),
                'Unknown codes': ({ name }) => <UnknownCodesLink name={name} query={unknownCodes} />,
                Links: ({ name }) => <LinkCount name={name} />,
                ...(canAdminister() && {
                  Actions: (domain: Api.Domain & { id: string }) => <Actions domain={domain} setDialog={setDialog} />,
                }),
              }}
            />
            {matching.length > shown && (
              <Button variant="quiet" onClick={() => setShown(shown + domainsPerPage)}>
                Show more
              </Button>
            )}
          </div>
        )}
      </Loaded>
      {query.data && canAdminister() && <FormerHosts {...query.data} />}
      <AddressWarning code="" />
      {dialog}
    </>
  );
}

interface ActionsProps {
  readonly domain: Api.Domain;
  readonly setDialog: (dialog: VNode | undefined) => void;
}

function Actions({ domain, setDialog }: ActionsProps): VNode {
  const { name, primaryHost = name } = domain;
  const props = { domain, onClose: () => setDialog(undefined) };
  const showSite = async (part: 'pages' | 'apps'): Promise<void> =>
    setDialog(<SiteDialog {...props} part={part} stored={await api.getDomainSite({ domain: name })} />);
  return (
    <div class="actions">
      <Button label={`Edit ${toUnicode(primaryHost)}`} onClick={() => setDialog(<DomainDialog {...props} />)}>
        Edit
      </Button>
      <Menu
        label={`Actions for ${toUnicode(primaryHost)}`}
        items={[
          { label: 'Brand', icon: 'theme', onSelect: async () => showSite('pages') },
          { label: 'App links', icon: 'device', onSelect: async () => showSite('apps') },
          { label: 'Rename', icon: 'edit', onSelect: () => setDialog(<RenameDialog {...props} />) },
          name !== defaultDomain && {
            label: 'DNS records',
            icon: 'globe',
            onSelect: () => setDialog(<DnsDialog {...props} />),
          },
          name !== defaultDomain && {
            label: 'Remove',
            icon: 'trash',
            isDangerous: true,
            onSelect: async () =>
              setDialog(<RemoveDialog {...props} {...await api.getDomainUsage({ domain: name })} />),
          },
        ]}
      />
    </div>
  );
}

function destination(url: string | undefined): VNode {
  return <span class={url ? 'breakable' : 'breakable muted'}>{url === undefined ? '404 page' : readableUrl(url)}</span>;
}

function DomainName(domain: Api.Domain): VNode {
  const { name, creators = [], managed } = domain;
  const others = hostsOf(domain)
    .filter((host) => host !== asciiHost(name))
    .map(toUnicode)
    .join(', ');
  const isDefault = name === defaultDomain;
  return (
    <>
      <strong>{shownHost(name)}</strong> {isDefault && <span class="badge">Default</span>}{' '}
      {creators.length > 0 && <span class="badge outlined">Restricted</span>} {managed === true && <KubernetesBadge />}
      <small>{isDefault ? `${others ? `${others} and` : 'And'} any host that is not listed` : others}</small>
    </>
  );
}

function LinkCount({ name }: { readonly name: string }): VNode {
  const { data } = useQuery(name, async (options) => countLinks(name, options));
  if (data === undefined) return <span class="muted">–</span>;
  return (
    <a class="text-link" href={`#/?domain=${name}`}>
      {plural(data, 'link')}
    </a>
  );
}

interface RemoveProps extends Api.DomainUsage {
  readonly domain: Api.Domain;
  readonly onClose: () => void;
}

function RemoveDialog({ domain, links, onClose }: RemoveProps): VNode {
  const { name } = domain;
  const action = { label: 'Remove domain', isDangerous: true, run: async () => api.deleteDomain({ domain: name }) };
  return (
    <Dialog title={`Remove ${shownHost(name)}?`} action={action} onClose={onClose}>
      {domain.managed === true && <ManagedDomainNotice />}
      {links !== 0 && (
        <Notice tone="warn">
          {links === undefined ? 'All of its links' : plural(links, 'link')} will stop working.
        </Notice>
      )}
      <p class="muted">
        Its settings are deleted. Its links are kept, and work again if you add {name} again. Its hosts will return 404
        until you release them.
      </p>
    </Dialog>
  );
}
