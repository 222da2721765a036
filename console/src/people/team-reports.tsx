// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { allReports, subjectName } from '../clicks/report-subject.ts';
import { OwnerName } from '../owners/owner-name.tsx';
import { teamNameOf } from '../owners/owner-names.ts';
import { unrevokedKeys } from '../state/colleague-keys.ts';
import { useQuery } from '../state/use-query.ts';
import { Loaded } from '../ui/states.tsx';

/** Lists the reports of teams that depend on the keys of a colleague. */
export function TeamReports({ colleagueId }: { readonly colleagueId: string }): VNode {
  const query = useQuery(colleagueId, async (options) => {
    const keys = (await unrevokedKeys(options)).filter(({ creatorId }) => creatorId === colleagueId);
    return (await allReports({}, options)).filter(
      ({ keyId, creatorId = '' }) => teamNameOf(creatorId) !== undefined && keys.some(({ id }) => id === keyId),
    );
  });
  return (
    <Loaded query={query} subject="their shared reports">
      {(reports) =>
        reports.length > 0 && (
          <>
            <p>A teammate should share these reports again:</p>
            <ul class="integrations">
              {reports.map(({ id, title, creatorId = '', ...subject }) => (
                <li key={id}>
                  <bdi>{title ?? subjectName(subject)}</bdi> (<OwnerName id={creatorId} />)
                </li>
              ))}
            </ul>
          </>
        )
      }
    </Loaded>
  );
}
