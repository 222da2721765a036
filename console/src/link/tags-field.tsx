// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useId, useRef, useState } from 'preact/hooks';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { workspaceOwner } from '../state/workspace.ts';
import { FieldNote } from '../ui/field.tsx';
import type { FieldProps } from '../ui/field.tsx';
import { Icon } from '../ui/icon.tsx';
import { tintOf } from '../ui/tint.ts';
import { parseTags } from './draft.ts';

const knownMax = 500;
const shownMax = 5;

interface TagsProps extends FieldProps {
  /** Shows no suggestions until the field first has the focus. */
  readonly defersSuggestions?: boolean;
}

/** Edits comma-separated tags as chips. The tag being typed is already part of the value, so submitting keeps it. */
export function TagsField({ label, value, onChange, error, readOnly = false, defersSuggestions }: TagsProps): VNode {
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState('');
  const [hasSuggestions, setSuggestions] = useState(!defersSuggestions);
  const tags = parseTags(value);
  const text = tags.at(-1) === typed.trim() ? typed : '';
  const chips = text === '' ? tags : tags.slice(0, -1);
  const change = (finished: readonly string[], rest = ''): void => {
    setTyped(rest);
    onChange([...new Set(finished.map((tag) => tag.toLowerCase())), rest.trim()].filter(Boolean).join(', '));
    input.current?.focus();
  };
  const type = (entered: string): void => {
    const [, finished = '', rest = ''] = /^(.*[,，、])?(.*)$/s.exec(entered) ?? [];
    change([...chips, ...parseTags(finished)], rest.trimStart());
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.isComposing || readOnly) return;
    if (event.key === 'Backspace' && text === '') change(chips.slice(0, -1));
    if (event.key !== 'Enter' || text === '') return;
    event.preventDefault();
    change(tags);
  };
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <div class="tag-input">
        {chips.map((tag) => (
          <button
            key={tag}
            type="button"
            class="badge tinted"
            style={tintOf(tag.toLowerCase())}
            aria-label={`Remove the tag ${tag}`}
            disabled={readOnly}
            onClick={() =>
              change(
                chips.filter((other) => other !== tag),
                text,
              )
            }
          >
            <bdi class="truncate">{tag}</bdi>
            {!readOnly && <Icon name="close" />}
          </button>
        ))}
        <input
          ref={input}
          id={id}
          type="text"
          dir="auto"
          autocomplete="off"
          autocapitalize="off"
          aria-invalid={error !== undefined}
          aria-describedby={error && `${id}-note`}
          placeholder={readOnly ? undefined : 'Add a tag'}
          readOnly={readOnly}
          value={text}
          onInput={(event) => type(event.currentTarget.value)}
          onKeyDown={onKeyDown}
          onFocus={() => setSuggestions(true)}
        />
      </div>
      <FieldNote id={`${id}-note`} error={error} />
      {!readOnly && hasSuggestions && <Suggestions chips={chips} text={text} onChoose={change} />}
    </div>
  );
}

interface SuggestionProps {
  readonly chips: readonly string[];
  readonly text: string;
  readonly onChoose: (tags: readonly string[]) => void;
}

/** Suggests the most used tags, or those that complete the tag being typed. */
function Suggestions({ chips, text, onChoose }: SuggestionProps): VNode {
  const { data } = useQuery('tags', async (options) =>
    api.listTags({ creatorId: workspaceOwner(), limit: knownMax }, options),
  );
  const start = text.trim().toLowerCase();
  const unused = (data?.tags ?? []).map(({ tag }) => tag).filter((tag) => !chips.includes(tag) && tag !== start);
  const completions = unused.filter((tag) => tag.startsWith(start));
  const kept = completions.length > 0 ? chips : [...chips, start];
  return (
    <div class="suggestions">
      {(completions.length > 0 ? completions : unused).slice(0, shownMax).map((tag) => (
        <button key={tag} type="button" aria-label={`Add the tag ${tag}`} onClick={() => onChoose([...kept, tag])}>
          <bdi class="truncate">{tag}</bdi>
        </button>
      ))}
    </div>
  );
}
