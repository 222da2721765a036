// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { areJsonValues, isJson } from '@shortlink/common/data/json-type.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { checkJson } from '@shortlink/common/text/json-syntax.ts';
import type { Append, StreamService } from '../../services/data/streams/streams.ts';
import { decodeBody } from '../shared/body-encoding.ts';

/**
 * Returns the message to store for an uploaded file. As in the HTTP API, a file uploaded to a JSON stream may have a
 * byte order mark or be encoded as UTF-16. Other streams store the exact bytes.
 * @throws ServiceError invalid, with the position of the syntax error
 */
export async function fileValue(
  streams: StreamService,
  name: string,
  { value, create }: Pick<Append, 'create'> & { readonly value: Uint8Array },
  deadlineMs: number,
): Promise<Uint8Array> {
  if (areJsonValues([{ value }])) return value;
  const head = await streams.head(name, { deadlineMs, consistency: 'linearizable' });
  if (!isJson((head?.settings ?? create)?.contentType ?? '')) return value;
  try {
    const text = decodeBody(value);
    checkJson(text);
    return utf8(text);
  } catch (error) {
    throw new ServiceError('invalid', `stream "${name}" accepts only JSON values: ${(error as Error).message}`, {
      field: 'messages',
    });
  }
}
