// SPDX-License-Identifier: Apache-2.0
// The fixes that an entry of Needs attention offers. The server enforces permissions.
import type { Api } from '@shortlink/client';
import { defaultDomain, splitCode } from '@shortlink/client/codes.ts';
import { addAlias } from '@shortlink/client/link-aliases.ts';
import { teamNameOf } from '@shortlink/client/team-names.gen.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { isEditable } from '../link/editable.ts';
import { ExpiryDialog } from '../link/expiry-dialog.tsx';
import { setDisabled } from '../link/link-actions.ts';
import { RestoreButton } from '../link/restore-button.tsx';
import { api } from '../state/api.ts';
import { session } from '../state/session.ts';
import { refreshQueries } from '../state/use-query.ts';
import { switchTo } from '../teams/own-owners.ts';
import { linkName } from '../text/link-name.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Select } from '../ui/select.tsx';
import { showToast } from '../ui/toasts.ts';

interface ActionsProps {
  readonly entry: Api.AttentionEntry;
  /** Whether the user may change the links of all owners. */
  readonly changesAll: boolean;
}

export function EntryActions({ entry, changesAll }: ActionsProps): VNode {
  const creatorId = (entry.link ?? entry.suggestion)?.creatorId;
  if (!changesAll && creatorId !== undefined && creatorId !== session.value.user?.creatorId) {
    const team = teamNameOf(creatorId);
    const owner = { team, creatorId, label: team ?? 'Personal' };
    return (
      <div class="actions">
        <Button onClick={async () => switchTo(owner)}>Switch to {owner.label}</Button>
      </div>
    );
  }
  return (
    <div class="actions">
      <Fix {...entry} />
      <Button variant="quiet" label={`Dismiss ${linkName(entry.code)}`} onClick={async () => dismiss(entry)}>
        Dismiss
      </Button>
    </div>
  );
}

function Fix({ code, fix, link, suggestion, alternatives = [] }: Api.AttentionEntry): VNode {
  if (suggestion) return <AliasButton code={code} suggestion={suggestion} others={alternatives.filter(isEditable)} />;
  if (link) return <LinkFix link={link} fix={fix} />;
  const { path, domain = defaultDomain } = splitCode(code);
  return (
    <a
      class="button"
      aria-label={`Create link ${linkName(code)}`}
      href={`#/?${new URLSearchParams({ code: path, domain })}`}
    >
      Create link
    </a>
  );
}

interface AliasProps {
  readonly code: string;
  readonly suggestion: Api.Link;
  readonly others: readonly Api.Link[];
}

/** It asks first, because the alias reveals the link to everyone who requests that code. */
function AliasButton({ code, suggestion, others }: AliasProps): VNode {
  const [isOpen, setOpen] = useState(false);
  // A refresh of the list must not change what the user chose.
  const [chosen, setChosen] = useState<Api.Link>();
  const target = chosen ?? suggestion;
  const links = [suggestion, ...others];
  const options = links.map((one) => [one.code, `${linkName(one.code)} ${one.title ?? ''}`.trim()] as const);
  const choose = (value: string): void => setChosen(links.find((one) => one.code === value));
  const run = async (): Promise<void> => {
    const { warnings = [] } = await addAlias(api, target, splitCode(code).path);
    showToast({ text: [`${linkName(code)} now leads to ${linkName(target.code)}`, ...warnings].join('; ') });
  };
  return (
    <>
      <Button label={`Add alias ${linkName(code)}`} onClick={() => setOpen(true)}>
        Add alias
      </Button>
      {isOpen && (
        <Dialog
          title={`Add an alias of ${linkName(target.code)}`}
          action={{ label: 'Add alias', run }}
          onClose={() => setOpen(false)}
        >
          {others.length > 0 && <Select label="Link" value={target.code} options={options} onChange={choose} />}
          <p class="breakable">
            Visitors of <bdi>{linkName(code)}</bdi> will continue to <bdi>{linkName(target.code)}</bdi>, which leads to{' '}
            <bdi>{target.url}</bdi>.
          </p>
        </Dialog>
      )}
    </>
  );
}

function LinkFix({ link, fix }: { readonly link: Api.FoundLink; readonly fix: Api.AttentionEntry['fix'] }): VNode {
  const [isOpen, setOpen] = useState(false);
  if (fix === 'restore') return <RestoreButton label={`Restore ${linkName(link.code)}`} links={[link]} />;
  if (link.status === 'disabled')
    return (
      <Button label={`Enable ${linkName(link.code)}`} onClick={async () => setDisabled([link], false)}>
        Enable
      </Button>
    );
  if (fix === 'edit')
    return (
      <a class="button" aria-label={`Edit ${linkName(link.code)}`} href={`#/links/${link.code}?tab=settings`}>
        Edit
      </a>
    );
  return (
    <>
      <Button label={`Change expiry of ${linkName(link.code)}`} onClick={() => setOpen(true)}>
        Change expiry
      </Button>
      {isOpen && <ExpiryDialog links={[link]} onClose={() => setOpen(false)} />}
    </>
  );
}

/** Unknown codes are dismissed permanently. */
async function dismiss({ kind, code }: Api.AttentionEntry): Promise<void> {
  const body = { kind, code, ...(kind === 'unknownCode' && { permanent: true }) };
  await api.dismissAttention({ body }).finally(refreshQueries);
  showToast({
    text: `Dismissed ${linkName(code)} ${body.permanent ? 'permanently' : 'for 30 days'}`,
    undo: async () => api.dismissAttention({ body: { ...body, dismissed: false } }).finally(refreshQueries),
  });
}
