// SPDX-License-Identifier: Apache-2.0
// Defines the HTTP route that raises the feature level of the cluster.
import type { AdminService } from '../../services/admin/nodes.ts';
import { Fields } from './fields.ts';
import type { Route } from './route.ts';

export function levelRoute(admin: AdminService): Route {
  return {
    method: 'POST',
    path: '/api/v1/admin/level:raise',
    scope: 'admin',
    operation: {
      id: 'raiseLevel',
      tag: 'admin',
      summary: 'Raise the feature level of the cluster, for good',
      request: 'RaiseLevel',
      success: { status: 202, description: 'The cluster is at this level, or at a higher one.' },
      problems: ['preconditionFailed', 'invalid', 'tooLarge', 'unsupportedMediaType'],
    },
    handle: async (request) => {
      const to = new Fields(await request.json(), ['level']).integer('level');
      await admin.raiseLevel(to, { timeoutMs: request.timeoutMs, actor: request.actor });
      return { status: 202 };
    },
  };
}
