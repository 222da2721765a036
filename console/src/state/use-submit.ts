// SPDX-License-Identifier: Apache-2.0
import { useState } from 'preact/hooks';
import { detectSignOut } from './session.ts';
import { refreshQueries } from './use-query.ts';

interface Submission {
  readonly submit: (event: Event) => void;
  readonly isBusy: boolean;
  readonly error: unknown;
}

/** Runs the action of a form, one submission at a time, and refreshes the page's data afterwards. */
export function useSubmit(action: () => Promise<void>): Submission {
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(undefined);
  const run = async (): Promise<void> => {
    setBusy(true);
    setError(undefined);
    try {
      await action();
    } catch (failure) {
      detectSignOut(failure);
      setError(failure);
    }
    setBusy(false);
    refreshQueries();
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    if (!isBusy) void run();
  };
  return { submit, isBusy, error };
}
