// SPDX-License-Identifier: Apache-2.0
// A filter with too many choices for a select element: a button that opens a searchable list.
import type { ComponentChildren, VNode } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { locale } from '../text/language.ts';
import { Icon } from './icon.tsx';
import { placeMenu } from './menu.tsx';
import { focusByArrowKey } from './roving-focus.ts';

export interface Choice {
  readonly value: string;
  readonly text: string;
  readonly count?: number | undefined;
}

interface PickerProps {
  readonly label: string;
  readonly choices: readonly Choice[];
  readonly chosen: readonly string[];
  readonly onToggle: (value: string) => void;
  /** Called with the search text, and with undefined when the list closes. */
  readonly onSearch?: (text: string | undefined) => void;
  /** Shown below the choices, such as while they load. */
  readonly note?: string | undefined;
  /** Names the list, if it is not a filter. */
  readonly title?: string | undefined;
  /** A footer. Clicking it closes the list. */
  readonly children?: ComponentChildren;
}

const shownMax = 50;

/** Returns the choices that contain the text, with an equal one first. */
export function matching<T extends Choice>(choices: readonly T[], text: string): readonly T[] {
  const wanted = text.trim().toLowerCase();
  const isEqual = (choice: T): number => Number(choice.text.toLowerCase() === wanted);
  const found = choices.filter((choice) => choice.text.toLowerCase().includes(wanted));
  return found.toSorted((a, b) => isEqual(b) - isEqual(a)).slice(0, shownMax);
}

export function FilterPicker(props: PickerProps): VNode {
  const { label, choices, chosen, onToggle, onSearch, note, title, children } = props;
  const id = useId();
  const [button, list] = [useRef<HTMLButtonElement>(null), useRef<HTMLDivElement>(null)];
  // Undefined while the list is closed.
  const [text, setText] = useState<string>();
  const isOpen = text !== undefined;
  useLayoutEffect(() => {
    if (!isOpen || list.current === null || button.current === null) return;
    placeMenu(list.current, button.current.getBoundingClientRect());
    list.current.querySelector('input')?.focus();
  }, [isOpen]);
  useLayoutEffect(() => onSearch?.(text), [text]);
  const [shown, typed] = [matching(choices, text ?? ''), text?.trim() ?? ''];
  const choose = (value: string): void => {
    list.current?.hidePopover();
    onToggle(value);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const isTyping = event.target instanceof HTMLInputElement;
    if (!isTyping || event.key === 'ArrowDown') focusByArrowKey(event, 'ArrowUp', 'ArrowDown');
    if (!isTyping || event.key !== 'Enter' || typed === '') return;
    // Otherwise the key would also press the button, which regains the focus.
    event.preventDefault();
    choose(shown[0]?.value ?? typed);
  };
  return (
    <>
      <button ref={button} type="button" class="button picker" data-active={chosen.length > 0} popovertarget={id}>
        {label}
        <Icon name="down" />
      </button>
      <div
        ref={list}
        id={id}
        class="menu choices-list"
        role="dialog"
        aria-label={title ?? `Filter by ${label.toLowerCase()}`}
        popover="auto"
        onToggle={(event) => setText(event.newState === 'open' ? '' : undefined)}
        onKeyDown={onKeyDown}
      >
        {isOpen && (
          <>
            <input
              type="search"
              dir="auto"
              aria-label={title ? 'Search' : `Find ${label.toLowerCase()}`}
              placeholder="Search"
              value={text}
              onInput={(event) => setText(event.currentTarget.value)}
            />
            <div>
              {shown.map((one) => (
                <ChoiceButton key={one.value} {...one} isChosen={chosen.includes(one.value)} onChoose={choose} />
              ))}
              {note ? <small>{note}</small> : shown.length === 0 && <NoChoices typed={typed} />}
            </div>
            {children && <footer onClick={() => list.current?.hidePopover()}>{children}</footer>}
          </>
        )}
      </div>
    </>
  );
}

function NoChoices({ typed }: { readonly typed: string }): VNode {
  return <small>{typed ? `Press Enter to filter by “${typed}”.` : 'None yet.'}</small>;
}

function ChoiceButton(
  props: Choice & { readonly isChosen: boolean; readonly onChoose: (value: string) => void },
): VNode {
  const { value, text, count, isChosen, onChoose } = props;
  return (
    <button type="button" aria-pressed={isChosen} onClick={() => onChoose(value)}>
      <bdi class="grow truncate">{text}</bdi> <small>{count?.toLocaleString(locale())}</small>
      {isChosen && <Icon name="check" />}
    </button>
  );
}
