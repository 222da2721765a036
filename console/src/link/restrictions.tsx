// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { formatNumber, plural } from '../text/format.ts';
import { Icon } from '../ui/icon.tsx';
import { Time } from '../ui/time.tsx';
import { hasExpired } from './link-actions.ts';

/** Badges for the options that limit who can follow a link. */
export function Restrictions({
  link: { hasPassword, maxVisits, usedVisits = 0, expiresAt },
}: {
  readonly link: Api.Link;
}): VNode {
  return (
    <>
      {hasPassword && (
        <span class="badge outlined">
          <Icon name="lock" />
          Password
        </span>
      )}
      {maxVisits && (
        <span class="badge outlined">
          {formatNumber(usedVisits)} of {plural(maxVisits, 'visit')}
        </span>
      )}
      {expiresAt && !hasExpired({ expiresAt }) && (
        <span class="badge outlined">
          <Icon name="clock" />
          Expires <Time value={expiresAt} />
        </span>
      )}
    </>
  );
}
