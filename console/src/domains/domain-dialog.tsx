// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { defaultDomain, hostNameOf, hostsOf } from '@shortlink/client/codes.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { shownHost } from '../addresses/short-url.ts';
import { setJob } from '../jobs/jobs.ts';
import { isGoLinkDomain } from '../link/go-link-domains.ts';
import { OwnerName } from '../owners/owner-name.tsx';
import { useOwners } from '../owners/use-owners.ts';
import { api } from '../state/api.ts';
import { withFieldLabels } from '../text/field-labels.ts';
import { plural } from '../text/format.ts';
import { completeUrl } from '../text/typed-urls.ts';
import { Checkbox } from '../ui/checkbox.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { Icon } from '../ui/icon.tsx';
import { Select } from '../ui/select.tsx';
import { Notice } from '../ui/states.tsx';
import { useHostRelease } from './host-release.tsx';
import { useLinkCount } from './link-count.ts';

interface DomainDialogProps {
  /** Without it, the dialog adds a domain. */
  readonly domain?: Api.Domain;
  readonly suggestedName?: string;
  readonly onSaved?: (domain: Api.Domain) => void;
  readonly onClose: () => void;
}

interface CreatorsField {
  readonly field: VNode;
  /** Returns the creator IDs, or undefined if they are unchanged. @throws Error if a typed name matches nobody */
  readonly read: () => readonly string[] | undefined;
}

/** Only the switches that the user has changed are sent. */
type SwitchChanges = Pick<Api.DomainSettings, 'caseInsensitive' | 'previewPage'>;

interface SwitchProps {
  readonly domain: Api.Domain | undefined;
  readonly changes: SwitchChanges;
  readonly onChange: (changes: SwitchChanges) => void;
}

function itemsOf(text: string, separator: RegExp): readonly string[] {
  return text.split(separator).flatMap((item) => item.trim() || []);
}

export function ManagedDomainNotice(): VNode {
  return (
    <Notice tone="warn">
      This domain is managed by Kubernetes. Change <code>spec.domains</code> in the ShortLinkCluster instead.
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
  const hosts = itemsOf(aliases, /[\s,;]/);
  const release = useHostRelease(hostNameOf(name), [name, ...hosts]);
  const run = async (): Promise<void> => {
    const host = name.trim().replaceAll(/^https?:\/\/|\/$/gi, '');
    if (domain === undefined && (await api.listDomains()).domains.some((one) => one.name === hostNameOf(host)))
      throw new Error(`the domain ${host} already exists`);
    const body = {
      ...switches,
      aliases: hosts,
      // An omitted list is kept.
      creators: creators.read(),
      ...(reserved !== storedReserved && { reservedCodes: itemsOf(reserved, /[\s,;]/) }),
      ...(rootUrl.trim() && { rootUrl: completeUrl(rootUrl) }),
      ...(notFoundUrl.trim() && { notFoundUrl: completeUrl(notFoundUrl) }),
    };
    const saved = await api.putDomain({ domain: host, body });
    showDomainWarnings(saved);
    onSaved?.(saved);
  };
  const [title, label] = domain ? [`Edit ${shownHost(domain.name)}`, 'Save'] : ['New domain', 'Add domain'];
  return (
    <Dialog title={title} action={{ label, run, isDisabled: release.isUnconfirmed }} onClose={onClose}>
      {domain?.managed === true && <ManagedDomainNotice />}
      {!domain && <HostField value={name} onChange={setName} />}
      <Field
        label="Additional hosts"
        hint={`They serve the same links.${wwwAdvice(hostNameOf(domain?.primaryHost ?? name), hosts)}`}
        value={aliases}
        onChange={setAliases}
      />
      {domain && <DroppedHosts domain={domain} kept={hosts} />}
      {release.question}
      <Field label="Home page" type="url" hint="Where the path / leads." value={rootUrl} onChange={setRootUrl} />
      <Field
        label="Unknown codes"
        type="url"
        hint="Where they lead instead of a 404 page. {path} inserts the requested path."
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

/** These warnings list links to correct, so they stay until they are dismissed. */
export function showDomainWarnings({ warnings }: Api.Domain): void {
  if (warnings !== undefined)
    setJob(Symbol('domain'), { text: `Saved, but ${withFieldLabels(warnings.join('; '))}.`, actions: [] });
}

/** Returns a sentence with a leading space, or nothing. */
export function wwwAdvice(host: string, listed: readonly string[]): string {
  const www = `www.${host}`;
  const lacksWww = host.includes('.') && !host.startsWith('www.') && !listed.map(hostNameOf).includes(www);
  return lacksWww ? ` Add ${www} if it points here, or it will return 404.` : '';
}

function HostField(props: { readonly value: string; readonly onChange: (text: string) => void }): VNode {
  const links = useLinkCount(defaultDomain);
  const hint = `${links ? plural(links, 'link') : 'Links'} of the default domain will not work on the hosts of this domain. To move links to a new host, rename their domain instead.`;
  return <Field label="Host" placeholder="go.example.com" hint={hint} required {...props} />;
}

function DroppedHosts({
  domain,
  kept,
}: {
  readonly domain: Api.Domain;
  readonly kept: readonly string[];
}): VNode | null {
  const links = useLinkCount(domain.name);
  const hosts = hostsOf({ ...domain, aliases: kept.map(hostNameOf) });
  const dropped = domain.aliases.filter((host) => !hosts.includes(host));
  if (dropped.length === 0 || links === 0 || domain.name === defaultDomain) return null;
  return (
    <Notice tone="warn">
      {links === undefined ? 'All links' : plural(links, 'link')} will stop working on {dropped.join(', ')}.
    </Notice>
  );
}

/** Chooses the owners who can create links on a domain. */
function useCreatorsField(stored: readonly string[] = []): CreatorsField {
  const [edited, setChosen] = useState<readonly string[]>();
  const [typed, setTyped] = useState<string>();
  const chosen = edited ?? stored;
  const others = useOwners().filter(({ value }) => !chosen.includes(value));
  const read: CreatorsField['read'] = () => {
    // A creator ID may contain spaces.
    const texts = typed?.split(/[,;\n]/).flatMap((text) => text.trim() || []) ?? [];
    if (texts.length === 0) return edited;
    return [...new Set([...chosen, ...texts])];
  };
  const field = (
    <>
      <Select<string | null>
        label="Who can create links"
        value=""
        options={[
          ['', chosen.length === 0 && !typed?.trim() ? 'Everyone' : 'Admins and these owners'],
          ...others.map(({ value, text }) => [value, text] as const),
          ...(typed === undefined ? [[null, 'Someone else…'] as const] : []),
        ]}
        onChange={(id) => (id === null ? setTyped('') : setChosen([...chosen, id]))}
      />
      {chosen.length > 0 && (
        <div class="chips" role="group" aria-label="Allowed owners">
          {chosen.map((id) => (
            <button
              key={id}
              type="button"
              class="chip"
              title="Remove this owner"
              onClick={() => setChosen(chosen.filter((other) => other !== id))}
            >
              <OwnerName id={id} />
              <Icon name="close" />
            </button>
          ))}
        </div>
      )}
      {typed !== undefined && (
        <Field
          label="Other owners"
          hint="Email addresses, teams or applications, separated by commas. app-* matches every application that starts with app-."
          value={typed}
          onChange={setTyped}
        />
      )}
    </>
  );
  return { field, read };
}

function DomainSwitches({ domain, changes, onChange }: SwitchProps): VNode {
  const { caseInsensitive = false, previewPage = false } = { ...domain, ...changes };
  const hasGoLinks = domain !== undefined && isGoLinkDomain(domain.name);
  return (
    <div class="checks">
      <Checkbox
        label="Ignore letter case"
        hint={
          hasGoLinks ? 'Always on for go links.' : '/SALE opens /sale. Codes with capitals must still match exactly.'
        }
        checked={caseInsensitive || hasGoLinks}
        readOnly={hasGoLinks}
        onChange={(checked) => onChange({ ...changes, caseInsensitive: checked })}
      />
      <Checkbox
        label="Preview pages"
        hint="/sale+ shows where /sale leads, unless the link is restricted."
        checked={previewPage}
        onChange={(checked) => onChange({ ...changes, previewPage: checked })}
      />
    </div>
  );
}
