// SPDX-License-Identifier: Apache-2.0
// Renames a tag, or removes it, on every link of the list's owner that the user can edit.
import type { Api } from '@shortlink/client';
import { tryEach } from '@shortlink/client/each-item.ts';
import { allTags } from '@shortlink/client/tags.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { allReports } from '../clicks/report-subject.ts';
import { LinkExamples, Previewed, usePreview } from '../jobs/preview.tsx';
import { parseTags } from '../link/draft.ts';
import { editableScope, isEditable } from '../link/editable.ts';
import { updateLinks } from '../link/link-actions.ts';
import { api } from '../state/api.ts';
import { route, setParam } from '../state/route.ts';
import { useQuery } from '../state/use-query.ts';
import { ownerIn } from '../state/workspace.ts';
import { plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Checkbox } from '../ui/checkbox.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { matching } from '../ui/filter-picker.tsx';
import { Loaded } from '../ui/states.tsx';
import { findAll } from './find-links.ts';

interface Change {
  readonly tag: string;
  readonly isRemoval: boolean;
}

function scopeOf(): { readonly creatorId: string | undefined } {
  return { creatorId: editableScope().creatorId ?? ownerIn(route.value.params) };
}

export function TagsDialog({ onClose }: { readonly onClose: () => void }): VNode {
  const [text, setText] = useState('');
  const [change, setChange] = useState<Change>();
  const query = useQuery('tags', async (options) => allTags(api, scopeOf(), options));
  const existing = query.data?.tags.map(({ tag }) => tag) ?? [];
  if (change !== undefined) return <ChangeDialog {...change} existing={existing} onClose={onClose} />;
  return (
    <Dialog title="Manage tags" onClose={onClose}>
      <Field label="Find a tag" value={text} onChange={setText} />
      <Loaded query={query} subject="tags">
        {({ tags }) => (
          <div class="tag-rows">
            {matching(
              tags.map((one) => ({ ...one, value: one.tag, text: one.tag })),
              text,
            ).map(({ tag, count }) => (
              <div key={tag}>
                <bdi class="grow truncate">{tag}</bdi>
                <small>{plural(count, 'link')}</small>
                <Button
                  variant="quiet"
                  icon="edit"
                  label={`Rename ${tag}`}
                  onClick={() => setChange({ tag, isRemoval: false })}
                />
                <Button
                  variant="quiet"
                  icon="trash"
                  label={`Remove ${tag}`}
                  onClick={() => setChange({ tag, isRemoval: true })}
                />
              </div>
            ))}
          </div>
        )}
      </Loaded>
    </Dialog>
  );
}

interface ChangeProps extends Change {
  readonly existing: readonly string[];
  readonly onClose: () => void;
}

function ChangeDialog({ tag, isRemoval, existing, onClose }: ChangeProps): VNode {
  const [name, setName] = useState(tag);
  const [choice, setChoice] = useState<boolean>();
  const preview = usePreview(async (signal) => findTagged(tag, signal));
  const { links = [], reports = [] } = preview.data ?? {};
  const names = isRemoval ? [] : parseTags(name.toLowerCase());
  const isMerge = names.some((one) => one !== tag && existing.includes(one));
  // After a merge, the readers of a report would see more links than its sender chose.
  const keepsReports = !isRemoval && (choice ?? !isMerge);
  const run = async (): Promise<void> => {
    if (!isRemoval && names.length !== 1) throw new Error('enter one name, without commas');
    if (names.includes(tag)) return;
    const replaced = (tags: readonly string[] = []): string[] => [
      ...new Set(tags.flatMap((one) => (one === tag ? names : one))),
    ];
    // The reports come first, because the rename can be repeated only while links have the tag.
    const kept = keepsReports ? reports : [];
    await setReportTag(kept, names[0]);
    const verb = isRemoval ? 'Removed the tag from' : 'Renamed the tag of';
    const onUndo = async (): Promise<void> => setReportTag(kept, tag);
    void updateLinks(verb, links, ({ tags }) => ({ tags: replaced(tags) }), { onUndo });
    setParam('tag', ...replaced(route.value.params.getAll('tag')));
  };
  const action = {
    label: isRemoval ? 'Remove tag' : 'Rename tag',
    isDangerous: isRemoval,
    isDisabled: links.length === 0,
    run,
  };
  return (
    <Dialog title={`${isRemoval ? 'Remove' : 'Rename'} “${tag}”`} action={action} onClose={onClose}>
      {!isRemoval && (
        <Field
          label="New name"
          hint="If that tag exists, the two are merged."
          required
          value={name}
          onChange={setName}
        />
      )}
      <Previewed preview={preview}>
        {() => (
          <>
            <p class="muted">
              This changes the tags of {plural(links.length, 'link')}, including expired ones. Deleted and blocked links
              keep theirs. {keepsReports && reports.length > 0 ? 'Other' : 'Any'} shared reports of “{tag}” lose these
              links.
            </p>
            <LinkExamples links={links} />
          </>
        )}
      </Previewed>
      {!isRemoval && reports.length > 0 && (
        <Checkbox
          label={`Move ${plural(reports.length, 'shared report')} to the new name`}
          hint={isMerge ? 'Readers will also see the links that already have that tag.' : 'Readers keep their URL.'}
          checked={keepsReports}
          onChange={setChoice}
        />
      )}
    </Dialog>
  );
}

/** Returns the links and shared reports of a tag that the user can change. */
async function findTagged(
  tag: string,
  signal: AbortSignal,
): Promise<{ readonly links: readonly Api.Link[]; readonly reports: readonly Api.SharedReport[] }> {
  const scope = scopeOf();
  const [links, reports] = await Promise.all([findAll({ ...scope, tag: [tag] }), allReports({ tag }, { signal })]);
  return {
    links: links.filter(isEditable),
    reports: reports.filter(({ creatorId }) => (scope.creatorId ?? creatorId) === creatorId),
  };
}

async function setReportTag(reports: readonly Api.SharedReport[], tag: string | undefined): Promise<void> {
  const ids = reports.map(({ id }) => id);
  const problems = await tryEach(ids, async (id) => api.updateSharedReport({ id, body: { tag } }));
  if (problems.length > 0) throw new Error(`some reports keep their tag: ${problems.join('; ')}`);
}
