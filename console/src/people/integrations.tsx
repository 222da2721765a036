// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { subjectName } from '../clicks/report-subject.ts';
import { OwnerName } from '../owners/owner-name.tsx';
import { teamNameOf } from '../owners/owner-names.ts';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { Loaded } from '../ui/states.tsx';

/** Lists the webhooks, service keys, shared reports and invitations that a user set up. */
export function Integrations({ userId }: { readonly userId: string }): VNode {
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
              {invitedUsers.map(({ id, email, role }) => (
                <li key={id}>
                  Invited {email} ({role})<small>This person keeps their access.</small>
                </li>
              ))}
              {sharedReports.map((report) => (
                <Report key={report.id} report={report} />
              ))}
            </ul>
          </>
        )
      }
    </Loaded>
  );
}

function Report({ report }: { readonly report: Omit<Api.SharedReport, 'status'> }): VNode {
  const { title = subjectName(report), creatorId = '' } = report;
  return (
    <li>
      Report <bdi>{title}</bdi>
      <small>
        {teamNameOf(creatorId) === undefined ? (
          'Personal. Disabling or deleting this person revokes it.'
        ) : (
          <>
            <OwnerName id={creatorId} />. It is suspended while this person has no access, so a teammate should share it
            again.
          </>
        )}
      </small>
    </li>
  );
}
