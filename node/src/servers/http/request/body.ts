// SPDX-License-Identifier: Apache-2.0
// Reads JSON request bodies. A body is measured first, and parsed only if the node has memory for its values.
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { measureJson } from '../../memory/body-cost.ts';
import { contentEncodingProblem, decodeBody } from '../../shared/body-encoding.ts';
import { HttpError } from '../../shared/error-body.ts';
import type { RequestBody } from '../../shared/request-body.ts';

export interface JsonBody {
  readonly value: unknown;
  readonly text: string;
  readonly valueCount: number;
}

export interface JsonRules {
  readonly mediaTypes?: readonly string[];
  readonly maxBytes?: number;
  readonly maxDepth?: number;
}

/** @throws ServiceError malformed, overloaded or tooLarge, HttpError unsupportedMediaType */
export async function readJsonBody(body: RequestBody, rules: JsonRules = {}): Promise<JsonBody> {
  const { mediaTypes = ['application/json'], maxBytes = limits.httpBodyMaxBytes, maxDepth } = rules;
  const type = body.message.headers['content-type'];
  if (!mediaTypes.includes(type?.split(';')[0]?.trim().toLowerCase() ?? ''))
    throw new HttpError(
      'unsupportedMediaType',
      `Content-Type must be ${mediaTypes.join(' or ')}, but is ${type ?? 'missing'}`,
    );
  return parseJsonBody(body, await readBodyText(body, maxBytes), maxDepth);
}

/** @throws ServiceError malformed, overloaded or tooLarge, HttpError unsupportedMediaType */
export async function readBodyText(body: RequestBody, maxBytes: number): Promise<string> {
  const { 'content-type': type, 'content-encoding': encoding } = body.message.headers;
  const problem = contentEncodingProblem(encoding);
  if (problem !== undefined) throw new HttpError('unsupportedMediaType', problem, { 'accept-encoding': 'identity' });
  return decodeBody(await body.read(maxBytes), type);
}

/** @throws ServiceError malformed, overloaded or tooLarge */
export async function parseJsonBody(
  body: RequestBody,
  text: string,
  maxDepth: number = limits.jsonMaxDepth,
): Promise<JsonBody> {
  const { depth, valueCount, valueBytes } = measureJson(text);
  if (depth > maxDepth)
    throw new ServiceError(
      'malformed',
      `the request body is nested ${depth} levels deep, but the limit is ${maxDepth}`,
    );
  await body.reserveValues(valueBytes);
  try {
    return { value: JSON.parse(text), text, valueCount };
  } catch (error) {
    throw new ServiceError('malformed', `the request body is not valid JSON: ${(error as SyntaxError).message}`);
  }
}
