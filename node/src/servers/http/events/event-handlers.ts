// SPDX-License-Identifier: Apache-2.0
// Implements the operations on the audit log.
import type { eventOperations } from '@shortlink/api/resources/events.ts';
import type { EventService } from '../../../services/admin/audit-log/events.ts';
import { codeFilter } from '../../../services/links/fields/link-filters.ts';
import { eventsOfPerson } from '../../../services/people/held-keys.ts';
import type { KeyStores } from '../../../services/people/held-keys.ts';
import { eventJson } from '../../shared/event-json.ts';
import type { Handlers } from '../request/handler.ts';

export function eventHandlers(service: EventService, stores: KeyStores): Handlers<typeof eventOperations> {
  return {
    listEvents: async (input, { options }) => {
      const { code, actor, type: types, since: sinceMs, order, limit, cursor } = input;
      const query = {
        code: code && codeFilter(code),
        actor,
        matches: input.user === undefined ? undefined : await eventsOfPerson(stores, input.user, options),
        types,
        sinceMs,
        isNewestFirst: order === 'newest',
        limit,
        cursor,
      };
      const page = await service.list(query, options);
      return { ...page, events: page.events.map(eventJson), nextCursor: page.more ? page.cursor : undefined };
    },
  };
}
