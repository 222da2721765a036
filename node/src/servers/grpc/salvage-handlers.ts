// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import type { ShardCopy } from '@shortlink/common/salvage/messages.ts';
import { AdminService as AdminContract, SalvageResponseSchema } from '@shortlink/proto/admin.ts';
import type { SalvageJobs } from '../../services/admin/cluster/salvage-jobs.ts';
import type { GrpcContext } from './call-context.ts';
import type { RawHandlers } from './raw-service.ts';
import { unary } from './unary.ts';

export function salvageHandlers(
  context: GrpcContext,
  jobs: SalvageJobs,
): Pick<RawHandlers<typeof AdminContract>, 'salvage'> {
  return {
    salvage: unary(context, AdminContract.method.salvage, async (request) => {
      const { rowsWritten, result } = jobs.progress(request);
      return create(SalvageResponseSchema, {
        rowsWritten: BigInt(rowsWritten),
        ...(result && {
          result: {
            ...result,
            options: [...result.options],
            divergedShards: [...result.divergedShards],
            replicas: result.replicas.map(copyMessage),
            checkpoints: result.checkpoints.map(copyMessage),
          },
        }),
      });
    }),
  };
}

function copyMessage({ shard, term, index, timeMs }: ShardCopy) {
  return { shardId: shard, term: BigInt(term), index: BigInt(index), timeMs: BigInt(timeMs) };
}
