// SPDX-License-Identifier: Apache-2.0
// What an import does with one row.
import type { Candidate } from './imported-link.ts';

export interface ImportResult {
  readonly status: 'created' | 'exists' | 'renamed' | 'conflict' | 'skipped' | 'invalid';
  readonly code?: string | undefined;
  readonly message?: string | undefined;
}

export interface Plan extends ImportResult {
  readonly create?: Candidate;
}

/** The number of characters after the hyphen that a renamed code gets. */
export const suffixLength = 6;
