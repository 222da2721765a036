// SPDX-License-Identifier: Apache-2.0
// Lifts a ban, and optionally reverts its blocks. A block with an unknown cause is reverted only if it is selected.
import type { Api } from '@shortlink/client';
import { blockLinks } from '@shortlink/client/block-links.ts';
import type { BlockAll, BlockResult } from '@shortlink/client/block-links.ts';
import { tryEach } from '@shortlink/client/each-item.ts';
import { findBanScope } from '@shortlink/client/owners.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { LinkExample, LinkExamples, Previewed, usePreview } from '../jobs/preview.tsx';
import { api, hasStatus } from '../state/api.ts';
import { plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Select } from '../ui/select.tsx';
import { showToast } from '../ui/toasts.ts';

const unblockChoices = [
  [false, 'Keep them blocked'],
  [true, 'Unblock them'],
] as const;
const linksPerPage = 200;

interface LiftProps {
  readonly ban: Api.Ban;
  readonly allBans: readonly Api.Ban[];
  readonly name: string;
  readonly onClose: () => void;
}

export function LiftBanDialog({ ban, allBans, name, onClose }: LiftProps): VNode {
  const [unblocks, setUnblocks] = useState(false);
  const [confirmed, setConfirmed] = useState<ReadonlySet<string>>(new Set());
  const [found, setFound] = useState('');
  const onProgress = (links: number, extent: string): void => setFound(`${plural(links, 'link')}${extent}`);
  const { kind, value } = ban;
  const scan = { kind, value, blocked: false, includeUnconfirmed: false };
  const scope = usePreview(async () => otherBans(ban, allBans));
  const spellings = scope.data ?? [];
  const scanAll = async (options: Partial<BlockAll>): Promise<BlockResult> =>
    blockLinks(api, { ...scan, ...options, onProgress }).finally(() => setFound(''));
  const preview = usePreview(async (signal) => scanAll({ dryRun: true, asIfLifted: true, signal }));
  const run = async (): Promise<void> => {
    await api.deleteBan({ kind, value }).catch((error: unknown) => {
      // An earlier attempt may have failed after it lifted the ban.
      if (!hasStatus(error, 404)) throw error;
    });
    if (!unblocks) return showToast({ text: 'Lifted the ban' });
    const { codes, unconfirmed } = await scanAll({});
    // A link that was blocked individually after the preview is no longer among these.
    const chosen = unconfirmed.filter(({ code }) => confirmed.has(code));
    const problems = await tryEach(
      chosen.map(({ code }) => code),
      async (code) => api.unblockLink({ body: { code } }),
    );
    if (problems.length > 0)
      throw new Error(`the ban is lifted, but some links were not unblocked: ${problems.join('; ')}`);
    showToast({ text: `Lifted the ban, and unblocked ${plural(codes.length + chosen.length, 'link')}` });
  };
  const count = unblocks ? (preview.data?.codes.length ?? 0) + confirmed.size : 0;
  const label = count > 0 ? `Lift and unblock ${plural(count, 'link')}` : 'Lift ban';
  const action = {
    label,
    isDisabled: (scope.data ?? scope.error) === undefined || (unblocks && preview.data === undefined),
    run,
  };
  return (
    <Dialog title={`Lift the ban of ${name}?`} action={action} onClose={onClose}>
      {spellings.length > 0 && <p>This also lifts the ban of {spellings.join(' and ')}.</p>}
      <Select label="Links that this ban blocked" options={unblockChoices} value={unblocks} onChange={setUnblocks} />
      <Previewed preview={preview}>
        {({ codes, examples, unconfirmed, kept }) => (
          <>
            {codes.length > 0 && (
              <p>
                {plural(codes.length, 'link')} will {unblocks ? 'be unblocked' : 'stay blocked'}.
              </p>
            )}
            <LinkExamples links={examples} count={codes.length} />
            {unblocks && unconfirmed.length > 0 && (
              <Unconfirmed links={unconfirmed} chosen={confirmed} onChange={setConfirmed} />
            )}
            {kept > 0 && (
              <p class="muted">
                {plural(kept, 'link')} blocked individually, or by another ban or a host list, will stay blocked.
              </p>
            )}
          </>
        )}
      </Previewed>
      {found !== '' && <small role="status">Found {found} so far.</small>}
    </Dialog>
  );
}

/** Returns the further creator IDs of the same owner, whose bans the node lifts too. */
async function otherBans(ban: Api.Ban, allBans: readonly Api.Ban[]): Promise<readonly string[]> {
  if (ban.kind === 'host') return [];
  const scope = await findBanScope(api, ban.value);
  const covered = [scope.value, ...scope.spellings].filter((value) => value !== ban.value);
  return allBans.filter(({ kind, value }) => kind === 'owner' && covered.includes(value)).map(({ value }) => value);
}

interface UnconfirmedProps {
  readonly links: readonly Api.MatchingLink[];
  readonly chosen: ReadonlySet<string>;
  readonly onChange: (codes: ReadonlySet<string>) => void;
}

function Unconfirmed({ links, chosen, onChange }: UnconfirmedProps): VNode {
  const [shown, setShown] = useState(linksPerPage);
  const isAll = chosen.size === links.length;
  const toggle = (code: string): void => {
    const next = new Set(chosen);
    if (!next.delete(code)) next.add(code);
    onChange(next);
  };
  return (
    <>
      <p>{plural(links.length, 'link')} may have been blocked for another reason. Select those to unblock.</p>
      <div class="link-examples" role="group" aria-label="Earlier blocks">
        {links.length > 1 && (
          <label>
            <input
              type="checkbox"
              checked={isAll}
              onChange={() => onChange(new Set(isAll ? [] : links.map(({ code }) => code)))}
            />
            Select all
          </label>
        )}
        {links.slice(0, shown).map((link) => (
          <label key={link.code}>
            <input type="checkbox" checked={chosen.has(link.code)} onChange={() => toggle(link.code)} />
            <LinkExample link={link} />
          </label>
        ))}
        {links.length > shown && (
          <Button variant="quiet" onClick={() => setShown(shown + linksPerPage)}>
            Show more
          </Button>
        )}
      </div>
    </>
  );
}
