// SPDX-License-Identifier: Apache-2.0
import type { Clock } from '../../../ports/clock.ts';
import type { FailedSignIns } from '../../../services/admin/audit-log/failed-sign-ins.ts';
import type { BanService } from '../../../services/links/bans/bans.ts';
import type { LinksService } from '../../../services/links/links.ts';
import type { Presets } from '../../../services/links/presets/presets.ts';
import type { IntegrationServices } from '../../../services/people/integrations.ts';
import type { Invitations } from '../../../services/people/invitations.ts';
import type { Owners } from '../../../services/people/owners.ts';
import type { ScimUsers } from '../../../services/people/scim-users.ts';
import type { UserStores } from '../../../services/people/user-lifecycle.ts';
import type { Authenticator } from '../../auth/authenticator.ts';

/** The services behind the operations on people, their credentials and their teams. */
export type PeopleServices = UserStores &
  IntegrationServices & {
    readonly authenticator: Authenticator;
    readonly invitations: Invitations;
    readonly scimUsers: ScimUsers;
    readonly owners: Owners;
    readonly links: LinksService;
    readonly bans: BanService;
    readonly presets: Presets;
    readonly failedSignIns: FailedSignIns;
    readonly clock: Clock;
    /** The `api.publicUrl` option. */
    readonly apiUrl?: string | undefined;
  };
