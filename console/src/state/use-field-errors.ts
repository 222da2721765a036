// SPDX-License-Identifier: Apache-2.0
import type { RefObject } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { errorText, invalidField } from '../text/error-text.ts';

interface FieldErrors {
  /** The message to show under a field. */
  readonly of: (field: string) => string | undefined;
  /** The error, unless it belongs to one of the fields. */
  readonly general: unknown;
  /** Hides the error if it is about this field. */
  readonly onEdit: (field: string) => void;
}

/** Assigns the error of a submission to a field of the form, and reveals and focuses that field. */
export function useFieldErrors(
  form: RefObject<HTMLFormElement | null>,
  error: unknown,
  fields: readonly string[],
): FieldErrors {
  const [corrected, setCorrected] = useState<unknown>(undefined);
  const invalid = fields.find((field) => field === invalidField(error));
  useEffect(() => {
    // The form may first have to render a section that was closed.
    const timer = setTimeout(() => {
      const field = form.current?.querySelector<HTMLElement>('[aria-invalid=true], .field-error');
      field?.closest('details')?.setAttribute('open', '');
      field?.focus();
      field?.scrollIntoView({ block: 'nearest' });
    });
    return () => clearTimeout(timer);
  }, [error]);
  return {
    of: (field) => (field === invalid && error !== corrected ? errorText(error) : undefined),
    general: invalid === undefined ? error : undefined,
    onEdit: (field) => {
      if (field === invalid) setCorrected(error);
    },
  };
}
