// SPDX-License-Identifier: Apache-2.0
import type { AttentionFix, AttentionKind } from '@shortlink/common/analytics/attention.ts';
import type { RecentProblems } from '../../admin/cluster/cluster-health.ts';
import type { LinkState } from '../../links/search/read-links.ts';
import type { SearchService } from '../../links/search/search.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import type { ClickSettings } from '../clicks/clicks.ts';
import type { ClickReader } from '../clicks/query/click-reader.ts';
import type { SimilarCodes } from './similar-code-cache.ts';

export interface AttentionContext extends ServiceDependencies {
  readonly search: SearchService;
  readonly reader: ClickReader;
  readonly recentProblems?: RecentProblems | undefined;
  readonly settings: ClickSettings & { readonly unknownCodes: boolean };
}

export interface TaskContext extends AttentionContext {
  readonly similar: SimilarCodes;
}

export interface Entry {
  readonly kind: AttentionKind;
  readonly code: string;
  readonly visitors: number;
  readonly fix: AttentionFix;
  /** Undefined for an unknown code. */
  readonly link?: LinkState | undefined;
  readonly suggestion?: LinkState | undefined;
  readonly alternatives?: readonly LinkState[] | undefined;
  readonly deadUrls?: readonly string[] | undefined;
}

export interface Entries {
  readonly entries: readonly Entry[];
  /** False if not all candidates could be examined. */
  readonly complete: boolean;
}
