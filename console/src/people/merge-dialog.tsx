// SPDX-License-Identifier: Apache-2.0
// Shows the people who are probably one person, and merges them after a preview.
import type { Api } from '@shortlink/client';
import { describeHoldings, mergePeople, replacementOf } from '@shortlink/client/people.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Previewed, usePreview } from '../jobs/preview.tsx';
import { api } from '../state/api.ts';
import { useDomains } from '../state/domains.ts';
import { canAdminister } from '../state/session.ts';
import { formatDate, plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Select } from '../ui/select.tsx';
import { Notice } from '../ui/states.tsx';
import { showToast } from '../ui/toasts.ts';
import { mergeWarnings } from './merge-warnings.ts';
import { Warnings } from './warnings.tsx';

interface Merge {
  /** The person who remains. */
  readonly person: Api.User;
  readonly from: string;
  /** Undefined for an interrupted merge, whose source may be gone. */
  readonly other?: Api.User;
}

const shownMerges = 3;

/** Keeps the older person, which usually has more links and their click history. */
function mergeOf(a: Api.User, b: Api.User): Merge {
  const [person, other] = Date.parse(a.createdAt) <= Date.parse(b.createdAt) ? [a, b] : [b, a];
  return { person, from: other.id, other };
}

export function signInText({ invited, emailUnverified }: Api.User): string {
  return invited ? 'Invited' : `Single sign-on${emailUnverified ? ', unverified address' : ''}`;
}

function isReplacement({ person, other }: Merge): boolean {
  return other !== undefined && replacementOf(person, other) !== undefined;
}

function noticeText(merge: Merge): string {
  if (merge.other === undefined) return `A merge into ${merge.person.name} was interrupted.`;
  const shared = `Two people have the address ${merge.other.email}`;
  return isReplacement(merge)
    ? `${shared}. If one has replaced the other, transfer the links of the former person, and then delete them.`
    : `${shared}, and are probably one person.`;
}

interface NoticesProps {
  readonly people: readonly Api.User[];
  readonly setDialog: (dialog: VNode | undefined) => void;
}

export function MergeNotices({ people, setDialog }: NoticesProps): VNode {
  const byId = new Map(people.map((person) => [person.id, person]));
  const interrupted = people.flatMap((person) =>
    person.unfinishedMerge ? { person, from: person.unfinishedMerge } : [],
  );
  const probable = people.flatMap((person) =>
    (person.duplicateIds ?? [])
      .flatMap((id) => byId.get(id) ?? [])
      .filter((other) => person.id < other.id && !(person.disabled && other.disabled))
      .filter((other) => (person.unfinishedMerge ?? other.unfinishedMerge) === undefined)
      .map((other) => mergeOf(person, other)),
  );
  const merges: readonly Merge[] = [...interrupted, ...probable];
  const review = (merge: Merge): void => setDialog(<MergeDialog {...merge} onClose={() => setDialog(undefined)} />);
  return (
    <>
      {merges.slice(0, shownMerges).map((merge) => (
        <Notice
          key={merge.person.id + merge.from}
          tone="warn"
          action={
            canAdminister() && !isReplacement(merge) ? (
              <Button onClick={() => review(merge)}>Review merge</Button>
            ) : undefined
          }
        >
          {noticeText(merge)}
        </Notice>
      ))}
      {merges.length > shownMerges && <small>{plural(merges.length - shownMerges, 'more merge')} to review.</small>}
    </>
  );
}

interface ChoiceProps {
  readonly person: Api.User;
  readonly people: readonly Api.User[];
  readonly onClose: () => void;
}

/** Also merges people whose addresses differ. */
export function MergeChoiceDialog({ person, people, onClose }: ChoiceProps): VNode {
  const [other, setOther] = useState(people.find(({ id }) => person.duplicateIds?.includes(id)));
  const [isChosen, setChosen] = useState(false);
  if (isChosen && other) return <MergeDialog {...mergeOf(person, other)} onClose={onClose} />;
  const options = people
    .filter(({ id }) => id !== person.id)
    .map((one) => [one, [one.name, one.email, signInText(one)].filter(Boolean).join(' · ')] as const);
  const action = {
    label: 'Review',
    hasNextStep: true,
    isDisabled: other === undefined,
    run: async () => setChosen(true),
  };
  return (
    <Dialog title={`Merge ${person.name}`} action={action} onClose={onClose}>
      <Select
        label="Their duplicate"
        value={other}
        options={[[undefined, 'Choose a person'], ...options]}
        onChange={setOther}
      />
    </Dialog>
  );
}

function MergeDialog({ person, from, other, onClose }: Merge & { readonly onClose: () => void }): VNode {
  const { id } = person;
  const domains = useDomains();
  const [moved, setMoved] = useState(0);
  const preview = usePreview(async (signal) => api.mergeUser({ id, body: { from, dryRun: true } }, { signal }));
  const run = async (): Promise<void> => {
    const { user, movedLinks, skippedLinks } = await mergePeople(api, { id, from }, setMoved);
    const skipped =
      skippedLinks > 0
        ? `. ${plural(skippedLinks, 'link')} did not move (blocked, deleted or duplicate external ID)`
        : '';
    showToast({
      text: `Merged ${user.name}, and moved ${plural(movedLinks, 'link')}${skipped}`,
      isError: skippedLinks > 0,
    });
  };
  const action = { label: 'Merge', isDangerous: true, isDisabled: preview.data === undefined, run };
  return (
    <Dialog title={other ? 'Are these the same person?' : 'Finish the merge?'} action={action} onClose={onClose}>
      <ul class="integrations">
        {(other ? [person, other] : [person]).map((one) => (
          <li key={one.id}>
            <strong>
              <bdi>{one.name}</bdi>
            </strong>{' '}
            {one.email}
            <small>
              {signInText(one)} · {one.role ?? 'no role'} · since {formatDate(one.createdAt)}
            </small>
          </li>
        ))}
      </ul>
      <Previewed preview={preview}>
        {({ user, holdings, warnings }) => (
          <>
            <p>
              {holdings && `${other ? 'The first' : 'This'} person gets ${describeHoldings(holdings)}. `}
              Afterwards, they sign in with {user.invited ? 'an invitation' : 'single sign-on'}, and have{' '}
              {user.role ? `the role ${user.role}` : 'no role'}. This cannot be undone.
            </p>
            <Warnings warnings={mergeWarnings({ user, holdings, warnings }, domains)} />
          </>
        )}
      </Previewed>
      {moved > 0 && <small role="status">Moved {plural(moved, 'link')} so far.</small>}
    </Dialog>
  );
}
