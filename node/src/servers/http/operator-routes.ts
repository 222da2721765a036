// SPDX-License-Identifier: Apache-2.0
// Defines the HTTP routes by which an operator takes charge, and holds, releases or hastens nodes.
import type { OperatorOrder } from '../../core/cluster/meta-commands.ts';
import type { AdminService } from '../../services/admin/nodes.ts';
import { Fields } from './fields.ts';
import { nodeRoute } from './node-route.ts';
import type { Route } from './route.ts';
import type { SchemaName } from './schemas/schemas.ts';

/** Orders of an operator that manages the nodes' pods and volumes. Its epoch fences off earlier operators. */
export function operatorRoutes(admin: AdminService): readonly Route[] {
  return [
    {
      method: 'POST',
      path: '/api/v1/admin/operator:takeEpoch',
      scope: 'admin',
      operation: {
        id: 'takeOperatorEpoch',
        tag: 'admin',
        summary: 'Take charge as operator: orders under earlier epochs are refused from now on',
        success: { status: 200, description: 'The epoch for the orders of this operator.', schema: 'OperatorEpoch' },
        problems: ['preconditionFailed'],
      },
      handle: async ({ timeoutMs, actor }) => {
        return { status: 200, body: { operatorEpoch: await admin.takeOperatorEpoch({ timeoutMs, actor }) } };
      },
    },
    orderRoute(admin, {
      verb: 'hold',
      summary: 'Keep a node from going OUT for some time, although it is away',
      schema: 'HoldOrder',
      names: ['operatorEpoch', 'durationMs'],
      orderOf: (nodeId, fields) => ({ type: 'hold', nodeId, durationMs: fields.integer('durationMs') }),
    }),
    orderRoute(admin, {
      verb: 'release',
      summary: 'End the hold of a node',
      schema: 'OperatorEpoch',
      names: ['operatorEpoch'],
      orderOf: (nodeId) => ({ type: 'release', nodeId }),
    }),
    orderRoute(admin, {
      verb: 'hasten',
      summary: 'Declare a node lost: others take its replicas and chunks at once',
      schema: 'OperatorEpoch',
      names: ['operatorEpoch'],
      orderOf: (nodeId) => ({ type: 'hasten', nodeId }),
    }),
  ];
}

interface OrderSpec {
  readonly verb: 'hold' | 'release' | 'hasten';
  readonly summary: string;
  readonly schema: SchemaName;
  readonly names: readonly string[];
  readonly orderOf: (nodeId: string, fields: Fields) => OperatorOrder;
}

function orderRoute(admin: AdminService, { verb, summary, schema, names, orderOf }: OrderSpec): Route {
  return nodeRoute({
    verb,
    summary,
    request: schema,
    taken: 'The meta group has accepted the order.',
    problems: ['preconditionFailed', 'invalid', 'tooLarge', 'unsupportedMediaType'],
    run: async (nodeId, request) => {
      const fields = new Fields(await request.json(), names);
      const order = orderOf(nodeId, fields);
      await admin.order(order, fields.integer('operatorEpoch'), { timeoutMs: request.timeoutMs, actor: request.actor });
    },
  });
}
