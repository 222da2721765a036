// SPDX-License-Identifier: Apache-2.0
// Streams the value of a large message.
import { ServiceError } from '@shortlink/common/errors.ts';
import { partsName } from '../../../../core/statemachine/rows/message-parts.ts';
import type { MessageParts } from '../../../../core/statemachine/rows/message-parts.ts';
import { readWithin } from '../../../../ports/deadline.ts';
import type { PagedOptions, ServiceDependencies } from '../../../shared/dependencies.ts';
import { readPartsFrom } from './hidden-streams.ts';

/**
 * Yields a value's parts, reading them on demand.
 * @throws ServiceError gone if the message is deleted during the read
 */
export async function* readParts(
  dependencies: ServiceDependencies,
  { stream, parts }: { readonly stream: string; readonly parts: MessageParts },
  { pageTimeoutMs, consistency }: PagedOptions,
): AsyncGenerator<Uint8Array> {
  const name = partsName(stream, parts.id);
  let left = parts.bytes;
  for (let next = 1; left > 0;) {
    const page = await readPartsFrom(
      dependencies,
      name,
      next,
      readWithin(dependencies.clock, pageTimeoutMs, consistency),
    );
    if (page === undefined || page.messages.length === 0) throw gone();
    for (const { number, value } of page.messages) {
      if (number !== next) throw gone();
      next++;
      left -= value.length;
      yield value;
    }
  }
}

function gone(): ServiceError {
  return new ServiceError('gone', 'the message was deleted while being read');
}
