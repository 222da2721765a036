// SPDX-License-Identifier: Apache-2.0
// Reads JSON request bodies. A body is measured first, and parsed only if the node has memory for its values.
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { measureJson } from '../../memory/body-cost.ts';
import { contentEncodingProblem, decodeBody } from '../../shared/body-encoding.ts';
import { HttpError } from '../../shared/error-body.ts';
import type { RequestBody } from '../../shared/request-body.ts';

const jsonTypes = ['application/json'];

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
  const { mediaTypes = jsonTypes, maxBytes = limits.httpBodyMaxBytes, maxDepth } = rules;
  const type = body.message.headers['content-type'];
  if (!mediaTypes.includes(type?.split(';')[0]?.trim().toLowerCase() ?? ''))
    throw new HttpError(
      'unsupportedMediaType',
      `Content-Type must be ${mediaTypes.join(' or ')}, but is ${type ?? 'missing'}`,
    );
  checkContentEncoding(body);
  return parseJsonBody(body, decodeBody(await body.read(maxBytes), type), maxDepth);
}

/** @throws ServiceError malformed, overloaded or tooLarge, HttpError unsupportedMediaType */
export async function readBodyText(body: RequestBody, maxBytes: number): Promise<string> {
  checkContentEncoding(body);
  return decodeBody(await body.read(maxBytes), body.message.headers['content-type']);
}

function checkContentEncoding({ message }: RequestBody): void {
  const problem = contentEncodingProblem(message.headers['content-encoding']);
  if (problem !== undefined) throw new HttpError('unsupportedMediaType', problem, { 'accept-encoding': 'identity' });
}

/** Returns a promise if it must wait for memory. @throws ServiceError malformed, overloaded or tooLarge */
export function parseJsonBody(
  body: RequestBody,
  text: string,
  maxDepth: number = limits.jsonMaxDepth,
): JsonBody | Promise<JsonBody> {
  const { depth, valueCount, valueBytes } = measureJson(text);
  if (depth > maxDepth)
    throw new ServiceError(
      'malformed',
      `the request body is nested ${depth} levels deep, but the limit is ${maxDepth}`,
    );
  const waiting = body.reserveValues(valueBytes);
  return waiting === undefined ? parse(text, valueCount) : waiting.then(() => parse(text, valueCount));
}

function parse(text: string, valueCount: number): JsonBody {
  try {
    return { value: JSON.parse(text), text, valueCount };
  } catch (error) {
    throw new ServiceError('malformed', `the request body is not valid JSON: ${(error as SyntaxError).message}`);
  }
}
