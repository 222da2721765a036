// SPDX-License-Identifier: Apache-2.0
// Sends salvage requests to specific nodes.
import { create } from '@bufbuild/protobuf';
import type { Node } from '@shortlink/client/api.gen.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { SalvageOptions } from '@shortlink/common/salvage/run-salvage.ts';
import { AdminService, GetStatusRequestSchema } from '@shortlink/proto/admin.ts';
import { callSalvage } from '@shortlink/proto/salvage.ts';
import type { GrpcFlags } from './grpc-access.ts';
import { withService } from './grpc-call.ts';

/**
 * Returns a function that calls a given node. The function uses an address from `--grpc` if that node responds at one
 * of them, and the node's advertised address otherwise.
 */
export async function salvageCaller(flags: GrpcFlags): Promise<SalvageOptions<Node>['call']> {
  const given = new Map(await Promise.all(flags.grpc.map(async (one) => [await nodeAt(flags, one), one] as const)));
  return async (node, request) =>
    withService(AdminService, { ...flags, grpc: [given.get(node.id) ?? node.addresses.grpc] }, async (call) =>
      callSalvage(call.client, request, call.options),
    );
}

async function nodeAt(flags: GrpcFlags, address: string): Promise<string | undefined> {
  try {
    const { nodeId } = await withService(AdminService, { ...flags, grpc: [address] }, async ({ client, options }) =>
      client.getStatus(create(GetStatusRequestSchema), options),
    );
    return nodeId;
  } catch (error) {
    if (error instanceof CliError && error.exit === 'unavailable') return undefined;
    throw error;
  }
}
