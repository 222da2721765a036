// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { AdminRequest, AdminResponse } from '../../../ports/admin.ts';
import type { Shards } from '../../../ports/shards.ts';
import type { WriteOptions } from '../../shared/dependencies.ts';

/** Sends an admin request to the engine. @throws ServiceError if it is rejected or cannot be executed now */
export async function sendAdminRequest(
  shards: Shards,
  request: AdminRequest,
  { deadlineMs, actor }: WriteOptions,
): Promise<AdminResponse> {
  const response = await shards.admin({ ...request, actor: actor?.name }, { deadlineMs });
  if (response.type === 'refused') throw new ServiceError('preconditionFailed', response.message);
  if (response.type === 'unavailable' || response.type === 'timeout')
    throw new ServiceError(response.type, response.message);
  return response;
}
