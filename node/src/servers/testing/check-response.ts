// SPDX-License-Identifier: Apache-2.0
import { toJsonSchema } from '@shortlink/api/json-schema.ts';
import { openApiDocument } from '@shortlink/api/openapi.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import { defined } from '@shortlink/common/assert.ts';
import { newRouter } from '../http/request/router.ts';
import { requestTarget } from '../shared/request-target.ts';
import { newSchemaChecker } from './json-schema.ts';

const route = newRouter(operations);
const schemas = new Map<string, unknown>();
let problemsOf: ReturnType<typeof newSchemaChecker> | undefined;

/** @throws Error if the body of a successful response violates the OpenAPI document */
export function checkResponse(method: string, target: string, body: unknown): void {
  const { id, operation } = route(method, requestTarget(target).path);
  problemsOf ??= newSchemaChecker(openApiDocument(operations).components.schemas);
  if (!schemas.has(id)) schemas.set(id, toJsonSchema(defined(operation.response.schema, 'response schema'), {}));
  const problems = problemsOf(schemas.get(id), body);
  if (problems.length > 0) throw new Error(`the response of ${id} violates its schema: ${problems.join('; ')}`);
}
