// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { ActorName } from '../owners/owner-name.tsx';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { capitalize } from '../text/format.ts';
import { Loaded } from '../ui/states.tsx';
import { Time } from '../ui/time.tsx';
import { Difference } from './difference.tsx';
import { RestoreVersion } from './restore-version.tsx';

/** Lists who changed what and when, newest first. */
export function History({ link, isEditable }: { readonly link: Api.Link; readonly isEditable: boolean }): VNode {
  const query = useQuery(link.code, async (options) => api.linkHistory({ code: link.code }, options));
  return (
    <Loaded query={query} subject="the history">
      {({ versions }) => (
        <ol class="card timeline">
          {versions.map(({ revision, action, actor, at, changed, link: after }, i) => (
            <li key={`${revision} ${action}`}>
              <div class="grow">
                <p>
                  <strong>{titleOf(action, changed, after)}</strong>{' '}
                  <span class="muted">
                    {actor && (
                      <>
                        by <ActorName id={actor} /> ·{' '}
                      </>
                    )}
                    <Time value={at} />
                  </span>
                </p>
                <Difference before={versions[i + 1]?.link ?? {}} after={after} />
                {changed.includes('password') && after.hasPassword && versions[i + 1]?.link.hasPassword && (
                  <small>The password was changed.</small>
                )}
              </div>
              {isEditable && revision < link.revision && action !== 'deleted' && action !== 'expired' && (
                <RestoreVersion
                  link={link}
                  version={after}
                  revision={revision}
                  hasOtherPassword={versions.slice(0, i).some((later) => later.changed.includes('password'))}
                />
              )}
            </li>
          ))}
        </ol>
      )}
    </Loaded>
  );
}

function titleOf(action: string, changed: readonly string[], { blocked }: Api.Link): string {
  if (action !== 'updated') return capitalize(action);
  if (changed.includes('blocked')) return blocked ? 'Blocked' : 'Unblocked';
  if (changed.includes('clicksReset')) return 'Clicks reset';
  return changed.includes('creatorId') ? 'Transferred' : 'Updated';
}
