// SPDX-License-Identifier: Apache-2.0
// The options of an import, and what it does with one row.
import type { ErrorReason } from '@shortlink/common/error-reasons.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { Holder } from '../../shared/code-holders.ts';
import type { WriteOptions } from '../../shared/dependencies.ts';
import type { OwnerRestriction } from '../fields/link-fields.ts';
import type { Candidate } from './imported-link.ts';

export interface ImportOptions extends WriteOptions, OwnerRestriction {
  readonly onConflict?: 'skip' | 'fail' | 'rename' | 'update' | undefined;
  /** Whether a restriction that was added here is a conflict too. An update implies it. */
  readonly strict?: boolean | undefined;
  /** Whether an update leaves alone the links that were created, changed or deleted here. See `keepsEdits`. */
  readonly keepEdits?: boolean | undefined;
  /** Looks for an equivalent link before a row gets a generated or renamed code. */
  readonly reuse?: boolean | undefined;
  readonly dryRun?: boolean | undefined;
  /** The owner of rows that name none, instead of the caller. */
  readonly defaultCreatorId?: string | undefined;
  /** The domains that a dry run treats as configured. */
  readonly plannedDomains?: readonly string[] | undefined;
  /** Only an administrator can import a blocked link, or a history that names people. */
  readonly isAdmin?: boolean | undefined;
}

type WriteStatus = 'created' | 'renamed' | 'updated' | 'restored' | 'deleted';

export interface ImportResult {
  readonly status: WriteStatus | 'exists' | 'conflict' | 'skipped' | 'invalid';
  readonly code?: string | undefined;
  readonly message?: string | undefined;
  /** The fields that an update changes, or that cause a conflict. */
  readonly differences?: readonly string[];
  /** A link on the default domain that an earlier import seems to have created from the same row. */
  readonly leftBehind?: string;
  readonly field?: string | undefined;
  readonly reason?: ErrorReason | undefined;
}

export interface Plan extends ImportResult {
  readonly create?: Candidate;
  readonly replace?: {
    readonly before: Holder & { readonly link: Link };
    readonly after: Link;
    /** Whether later imports must treat the result like an edit. */
    readonly isEdit: boolean;
  };
  /** The link to move to the trash. */
  readonly remove?: Link;
}

/** A row that describes a link, and not a tombstone. */
export interface LiveRow extends Candidate {
  readonly link: Link;
}

export function isLive(row: Candidate): row is LiveRow {
  return row.link !== undefined && row.removal === undefined;
}

export function keepsEdits({ keepEdits = true }: ImportOptions): boolean {
  return keepEdits;
}

export function withNotes(plan: Plan, ...notes: readonly (string | undefined)[]): Plan {
  const message = notes.filter(Boolean).join('; ') || undefined;
  return message === plan.message ? plan : { ...plan, message };
}
