// SPDX-License-Identifier: Apache-2.0

/** Moves the focus among the buttons of the event's container with two arrow keys, Home and End. Returns its target. */
export function focusByArrowKey(event: KeyboardEvent, previous: string, next: string): HTMLElement | undefined {
  if (event.altKey || event.metaKey) return undefined;
  const buttons = [...(event.currentTarget as HTMLElement).querySelectorAll('button')];
  const at = buttons.findIndex((button) => button === document.activeElement);
  const index = { [previous]: at - 1, [next]: (at + 1) % buttons.length, Home: 0, End: -1 }[event.key];
  if (index === undefined) return undefined;
  event.preventDefault();
  const target = buttons.at(index);
  target?.focus();
  return target;
}

function controlsOf(row: Element | null | undefined): HTMLElement[] {
  const controls = [...(row?.querySelectorAll<HTMLElement>('a, button, input') ?? [])];
  return controls.filter((control) => control.checkVisibility() && control.closest('dialog, [popover]') === null);
}

/** Moves the focus in a list: Left and Right within a row, and Up and Down to the same control of the next row. */
export function focusInRows(event: KeyboardEvent): void {
  const current = event.target as HTMLElement;
  const row = current.closest('li');
  const controls = controlsOf(row);
  const at = controls.indexOf(current);
  if (at === -1 || event.altKey || event.metaKey || !event.key.startsWith('Arrow')) return;
  event.preventDefault();
  const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
  if (step !== undefined) return controls[at + step]?.focus();
  const next = controlsOf(event.key === 'ArrowUp' ? row?.previousElementSibling : row?.nextElementSibling);
  // Rows differ in their number of tags, so the actions are counted from the end.
  const same = current.closest('.row-actions') === null ? next[Math.min(at, 1)] : next.at(at - controls.length);
  return same?.focus();
}
