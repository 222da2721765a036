// SPDX-License-Identifier: Apache-2.0
// The rows of the link list, their selection and the bulk actions.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { parseTags } from '../link/draft.ts';
import { deleteLinks, setDisabled, updateLinks } from '../link/link-actions.ts';
import { shortUrl } from '../link/short-url.ts';
import { canEdit } from '../state/session.ts';
import { plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { CopyButton } from '../ui/copy-button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { Time } from '../ui/time.tsx';
import { toggleTag } from './filters.tsx';
import { LinkSummary, tintOf } from './link-summary.tsx';

interface LinksProps {
  readonly links: readonly Api.Link[];
}

const shownTags = 3;

export function LinkList({ links }: { readonly links: readonly Api.FoundLink[] }): VNode {
  const [codes, setCodes] = useState<readonly string[]>([]);
  // Bulk actions never affect a link that is not in the list.
  const selected = links.filter(({ code }) => codes.includes(code));
  const isAll = selected.length === links.length;
  const toggle = (code: string): void =>
    setCodes(codes.includes(code) ? codes.filter((other) => other !== code) : [...codes, code]);
  return (
    <div class="list">
      <div class="list-header">
        {canEdit() && (
          <input
            type="checkbox"
            aria-label="Select all"
            checked={isAll}
            indeterminate={!isAll && selected.length > 0}
            onChange={() => setCodes(isAll ? [] : links.map(({ code }) => code))}
          />
        )}
        <span class="grow muted" role="status">
          {selected.length > 0 ? `${selected.length} selected` : `Showing ${plural(links.length, 'link')}`}
        </span>
        {selected.length > 0 && <BulkActions links={selected} onDone={() => setCodes([])} />}
      </div>
      <ul aria-label="Links">
        {links.map((link) => (
          <li key={link.code} data-disabled={link.disabled}>
            {canEdit() && (
              <input
                type="checkbox"
                aria-label={`Select /${link.code}`}
                checked={codes.includes(link.code)}
                onChange={() => toggle(link.code)}
              />
            )}
            <LinkSummary link={link}>
              <CopyButton text={shortUrl(link.code)} isCompact />
            </LinkSummary>
            <Badges link={link} />
            <small class="link-clicks">{plural(link.clicks ?? 0, 'click')}</small>
            <small class="age wide-only">
              <Time value={link.createdAt} />
            </small>
            {canEdit() && <RowActions link={link} />}
          </li>
        ))}
      </ul>
    </div>
  );
}

/** The second click of a double click would hit the row that replaces a deleted one. */
function ignoreRepeatedClick(event: MouseEvent): void {
  if (event.detail > 1) event.stopPropagation();
}

function RowActions({ link }: { readonly link: Api.Link }): VNode {
  return (
    <div class="row-actions" onClickCapture={ignoreRepeatedClick}>
      <Button
        variant="quiet"
        icon="edit"
        label={`Edit /${link.code}`}
        onClick={() => location.assign(`#/links/${link.code}`)}
      />
      <Button variant="quiet" icon="trash" label={`Delete /${link.code}`} onClick={async () => deleteLinks([link])} />
    </div>
  );
}

function Badges({ link }: { readonly link: Api.Link }): VNode {
  const { disabled, expiresAt, hasPassword, maxVisits, validFrom, tags = [] } = link;
  return (
    <div class="badges">
      {disabled && <span class="badge outlined">Disabled</span>}
      {validFrom && Date.parse(validFrom) > Date.now() && <span class="badge outlined">Scheduled</span>}
      {hasPassword && <span class="badge outlined">Password</span>}
      {maxVisits && <span class="badge outlined">{maxVisits === 1 ? 'One-time' : 'Visit limit'}</span>}
      {expiresAt && (
        <span class="badge outlined">
          Expires <Time value={expiresAt} />
        </span>
      )}
      {tags.slice(0, shownTags).map((tag) => (
        <button
          key={tag}
          type="button"
          class="badge tinted truncate"
          style={tintOf(tag)}
          title={`Filter by ${tag}`}
          onClick={() => toggleTag(tag)}
        >
          {tag}
        </button>
      ))}
      {tags.length > shownTags && <span class="badge">+{tags.length - shownTags}</span>}
    </div>
  );
}

function BulkActions({ links, onDone }: LinksProps & { readonly onDone: () => void }): VNode {
  const [newTags, setNewTags] = useState<string>();
  const active = links.filter((link) => !link.disabled);
  const disabled = links.filter((link) => link.disabled);
  const addTags = async (): Promise<void> => {
    await updateLinks('Tagged', links, ({ tags = [] }) => ({
      tags: [...new Set([...tags, ...parseTags(newTags ?? '')])],
    }));
    onDone();
  };
  return (
    <div class="actions">
      <Button onClick={() => setNewTags('')}>Tag</Button>
      {active.length > 0 && <Button onClick={async () => setDisabled(active, true).then(onDone)}>Disable</Button>}
      {disabled.length > 0 && <Button onClick={async () => setDisabled(disabled, false).then(onDone)}>Enable</Button>}
      <Button variant="danger" onClick={async () => deleteLinks(links).then(onDone)}>
        Delete
      </Button>
      {newTags !== undefined && (
        <Dialog
          title={`Tag ${plural(links.length, 'link')}`}
          action={{ label: 'Add tags', run: addTags }}
          onClose={() => setNewTags(undefined)}
        >
          <Field
            label="Tags to add"
            hint="Separate tags with commas. Existing tags are kept."
            required
            value={newTags}
            onChange={setNewTags}
          />
        </Dialog>
      )}
    </div>
  );
}
