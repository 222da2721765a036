// SPDX-License-Identifier: Apache-2.0
// Renames a tag, or removes it, on every link that the user can edit.
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { LinkExamples, Previewed, usePreview } from '../jobs/preview.tsx';
import { parseTags } from '../link/draft.ts';
import { editableScope, isEditable } from '../link/editable.ts';
import { updateLinks } from '../link/link-actions.ts';
import { api, hasStatus } from '../state/api.ts';
import { route, setParam } from '../state/route.ts';
import { useQuery } from '../state/use-query.ts';
import { plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { Loaded } from '../ui/states.tsx';
import { matching } from './filter-picker.tsx';
import { findAll, listedStatuses, pageMax } from './find-links.ts';

interface Change {
  readonly tag: string;
  readonly isRemoval: boolean;
}

export function TagsDialog({ onClose }: { readonly onClose: () => void }): VNode {
  const [text, setText] = useState('');
  const [change, setChange] = useState<Change>();
  const query = useQuery('tags', async (options) => {
    const scope = { ...editableScope(), limit: pageMax };
    return api.listTags({ ...scope, status: listedStatuses }, options).catch(async (error: unknown) => {
      // The feature level has no search by status.
      if (hasStatus(error, 412)) return api.listTags(scope, options);
      throw error;
    });
  });
  if (change !== undefined) return <ChangeDialog {...change} onClose={onClose} />;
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

function ChangeDialog({ tag, isRemoval, onClose }: Change & { readonly onClose: () => void }): VNode {
  const [name, setName] = useState(tag);
  const preview = usePreview(async () => findAll({ ...editableScope(), tag: [tag], status: listedStatuses }));
  const links = preview.data?.filter(isEditable) ?? [];
  const run = async (): Promise<void> => {
    const names = isRemoval ? [] : parseTags(name.toLowerCase());
    if (!isRemoval && names.length !== 1) throw new Error('enter one name, without commas');
    if (names.includes(tag)) return;
    const replaced = (tags: readonly string[] = []): string[] => [
      ...new Set(tags.flatMap((one) => (one === tag ? names : one))),
    ];
    void updateLinks(isRemoval ? 'Removed the tag from' : 'Renamed the tag of', links, ({ tags }) => ({
      tags: replaced(tags),
    }));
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
              keep theirs. Shared reports of “{tag}” become empty.
            </p>
            <LinkExamples links={links} />
          </>
        )}
      </Previewed>
    </Dialog>
  );
}
