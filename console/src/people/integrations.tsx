// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { tryEach } from '@shortlink/client/each-item.ts';
import { teamNameOf } from '@shortlink/client/team-names.gen.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { subjectName } from '../clicks/report-subject.ts';
import { OwnerName } from '../owners/owner-name.tsx';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { Checkbox } from '../ui/checkbox.tsx';
import { Loaded } from '../ui/states.tsx';

/** The reports that an administrator takes over before offboarding their sender. */
interface KeptReports {
  readonly ids: readonly string[];
  readonly set: (id: string, isKept: boolean) => void;
  readonly takeOver: () => Promise<void>;
}

export function useKeptReports(): KeptReports {
  const [ids, setIds] = useState<readonly string[]>([]);
  return {
    ids,
    set: (id, isKept) => setIds(isKept ? [...ids, id] : ids.filter((other) => other !== id)),
    takeOver: async () => {
      const problems = await tryEach(ids, async (id) => api.updateSharedReport({ id, body: { takeOver: true } }));
      if (problems.length > 0) throw new Error(`some reports were not taken over: ${problems.join('; ')}`);
    },
  };
}

/** Lists the webhooks, service keys, shared reports and invitations that a user set up. */
export function Integrations({ userId, kept }: { readonly userId: string; readonly kept?: KeptReports }): VNode {
  const query = useQuery(`integrations ${userId}`, async (options) => api.getUserIntegrations({ id: userId }, options));
  return (
    <Loaded query={query} subject="their webhooks and service keys">
      {({ webhooks, serviceKeys, sharedReports = [], addressKeys = [], invitedUsers = [] }) =>
        webhooks.length + serviceKeys.length + sharedReports.length + addressKeys.length + invitedUsers.length === 0 ? (
          <p class="muted">They have created no webhooks, service keys or shared reports.</p>
        ) : (
          <>
            {webhooks.length + serviceKeys.length > 0 && (
              <p>
                They set up these <a href="#/webhooks">webhooks</a> and <a href="#/api-keys">service keys</a>, which
                work until you remove them.
              </p>
            )}
            <ul class="integrations">
              {webhooks.map(({ id, url }) => (
                <li key={id}>
                  Webhook <code>{url}</code>
                </li>
              ))}
              {serviceKeys.map(({ id, name, role }) => (
                <li key={id}>
                  Key <code>{name}</code> ({role})
                </li>
              ))}
              {addressKeys.map(({ id, name, role }) => (
                <li key={id}>
                  Key <code>{name}</code> ({role})
                  <small>Their own. Disabling or deleting this person revokes it.</small>
                </li>
              ))}
              {invitedUsers.map(({ id, email, role, pending }) => (
                <li key={id}>
                  Invited {email} ({role})
                  <small>
                    {pending
                      ? 'Not accepted yet. An invitation works only while its issuer is an administrator.'
                      : 'This person keeps their access.'}
                  </small>
                </li>
              ))}
              {sharedReports.map((report) => (
                <Report key={report.id} report={report} kept={kept} />
              ))}
            </ul>
          </>
        )
      }
    </Loaded>
  );
}

interface ReportProps {
  readonly report: Omit<Api.SharedReport, 'status'>;
  readonly kept: KeptReports | undefined;
}

function Report({ report, kept }: ReportProps): VNode {
  const { id, title = subjectName(report), creatorId = '' } = report;
  const isKept = kept?.ids.includes(id) === true;
  const isOfTeam = teamNameOf(creatorId) !== undefined;
  const outcome = isOfTeam
    ? 'It is suspended while this person has no access.'
    : 'Disabling or deleting this person revokes it.';
  return (
    <li>
      Report <bdi>{title}</bdi>
      <small>
        {isOfTeam ? <OwnerName id={creatorId} /> : 'Personal'}.{' '}
        {isKept ? 'You become its sender. This person may still know the URL.' : outcome}
      </small>
      {kept && <Checkbox label="Keep its URL working" checked={isKept} onChange={(checked) => kept.set(id, checked)} />}
    </li>
  );
}
