// SPDX-License-Identifier: Apache-2.0
// A field whose text is not yet a value, such as half a date, is invalid for the browser, which then refuses to submit
// its form and points to it. That works only for a visible field, so sections must not hide or discard one.

/** Opens the sections around a field that the browser is about to point to. */
export function revealInvalidFields(): void {
  const reveal = ({ target }: Event): void => {
    for (let element = target as Element | null; element !== null; element = element.parentElement)
      if (element instanceof HTMLDetailsElement) element.open = true;
  };
  // The event does not bubble.
  document.addEventListener('invalid', reveal, { capture: true });
}

/** Returns whether all fields within the element are valid, and otherwise points to the first that is not. */
export function checkFields(element: Element | null | undefined): boolean {
  return element?.querySelector<HTMLInputElement>(':is(input, textarea, select):invalid')?.reportValidity() ?? true;
}

/** Erases the text that is not yet a value. Its field is already empty for the form, so resetting the value would keep it. */
export function clearUnfinished(element: Element | null): void {
  for (const input of element?.querySelectorAll('input') ?? []) if (input.validity.badInput) input.value = '';
}
