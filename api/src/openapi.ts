// SPDX-License-Identifier: Apache-2.0
// Builds the OpenAPI 3.1 document from the operations.
import type { z } from 'zod';
import { headerOptions } from './headers.ts';
import { toJsonSchema } from './json-schema.ts';
import type { JsonSchema } from './json-schema.ts';
import { errorsOf, isPathParameter, tags } from './operation.ts';
import type { Operation, Operations } from './operation.ts';
import { problemType, statusOf } from './problems.ts';
import { problem } from './schemas.ts';

type Components = Record<string, JsonSchema>;

export interface Parameter {
  readonly name: string;
  readonly in: 'path' | 'query';
  readonly required: boolean;
  readonly description: string;
  readonly schema: JsonSchema;
}

export function openApiDocument(operations: Operations) {
  const schemas: Components = {};
  const paths: Record<string, Record<string, unknown>> = {};
  for (const [id, operation] of Object.entries(operations))
    (paths[operation.path] ??= {})[operation.method.toLowerCase()] = operationObject(id, operation, schemas);
  const description = 'An API key, a signed token, or a token from the tokens file.';
  return {
    openapi: '3.1.1',
    info: {
      title: 'Shortlink',
      version: '1.0.0',
      summary: 'A self-hosted, highly available URL shortener.',
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    // Relative to the document, so that it also holds under a proxy's path prefix.
    servers: [{ url: '.' }],
    tags: Object.entries(tags).map(([name, text]) => ({ name, description: text })),
    paths,
    components: { schemas, securitySchemes: { token: { type: 'http', scheme: 'bearer', description } } },
  };
}

/** Describes the path and query parameters of an operation. */
export function parametersOf(operation: Operation, components: Components): readonly Parameter[] {
  return Object.entries(operation.parameters ?? {}).map(([name, type]) => {
    const { description = '', ...schema } = toJsonSchema(type, components);
    const required = !type.safeParse(undefined).success;
    return { name, in: isPathParameter(operation, name) ? 'path' : 'query', required, description, schema };
  });
}

function operationObject(operationId: string, operation: Operation, components: Components): object {
  const { tag, summary, description, access, headers = [], body, response } = operation;
  const content = (type: string, schema: z.ZodType): object => ({
    [type]: { schema: toJsonSchema(schema, components) },
  });
  const responseHeaders = Object.entries(response.headers ?? {}).map(
    ([name, text]) => [name, { description: text, schema: { type: 'string' } }] as const,
  );
  const { csv, ndjson, mediaTypes, alternative } = response;
  const otherForms = Object.entries({ 'text/csv': csv, 'application/x-ndjson': ndjson, ...mediaTypes })
    .filter(([, text]) => text !== undefined)
    .map(
      ([type, text]) =>
        [
          type,
          { schema: { type: 'string', ...(type.startsWith('image/') && { format: 'binary' }), description: text } },
        ] as const,
    );
  const forms = {
    ...(response.schema && content('application/json', response.schema)),
    ...Object.fromEntries(otherForms),
  };
  const success = {
    description: response.description,
    ...(response.headers && { headers: Object.fromEntries(responseHeaders) }),
    ...(Object.keys(forms).length > 0 && { content: forms }),
  };
  const problemContent = content('application/problem+json', problem);
  const errors = [...Map.groupBy(errorsOf(operation), statusOf)].map(
    ([status, kinds]) => [status, { description: kinds.map(problemType).join(', '), content: problemContent }] as const,
  );
  return {
    operationId,
    tags: [tag],
    summary,
    ...(description === undefined ? {} : { description }),
    security: access === 'public' ? [] : [{ token: [] }],
    parameters: [
      ...parametersOf(operation, components),
      ...headers.map((option) => ({ ...headerOptions[option], in: 'header' })),
    ],
    ...(body && { requestBody: { required: true, content: content('application/json', body) } }),
    responses: {
      [response.status]: success,
      ...(alternative && { [alternative.status]: { ...success, description: alternative.description } }),
      ...Object.fromEntries(errors),
    },
  };
}
