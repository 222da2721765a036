// SPDX-License-Identifier: Apache-2.0
// Builds the OpenAPI 3.1 document from the operations.
import { releaseNumber } from '@shortlink/common/version.ts';
import type { z } from 'zod';
import { headerOptions } from './headers.ts';
import { toJsonSchema } from './json-schema.ts';
import type { JsonSchema } from './json-schema.ts';
import { errorsOf, isPathParameter, tags } from './operation.ts';
import type { Operation, Operations, OutgoingRequest } from './operation.ts';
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

const securitySchemes = {
  token: {
    type: 'http',
    scheme: 'bearer',
    description: 'An API key, a signed token, or a token from the tokens file.',
  },
  // As a parameter, this header would add an argument to the generated Go methods that have no parameters yet.
  team: {
    type: 'apiKey',
    in: 'header',
    name: 'X-Shortlink-Team',
    description: 'Optional, in addition to the token: the name of a team to act for. The caller must be a member.',
  },
};

const sharedHeaders = {
  RequestId: {
    description: 'Identifies the request in the node’s log. Every response has this header, and a request can set it.',
    schema: { type: 'string' },
  },
  RetryAfter: { description: 'The number of seconds to wait before a retry.', schema: { type: 'integer' } },
};
const requestId = { 'X-Request-Id': { $ref: '#/components/headers/RequestId' } };
const retryAfter = { 'Retry-After': { $ref: '#/components/headers/RetryAfter' } };
/** Declaring the request ID for every status would make a generated Go client half as large again. */
const errorHeaders: Readonly<Record<number, object>> = {
  429: { headers: retryAfter },
  500: { headers: requestId },
  503: { headers: { ...requestId, ...retryAfter } },
};

/** OpenAPI Generator writes one file for each tag, and that of a webhook would replace that of the operations. */
const receiverTag = { name: 'receivers', description: 'The requests that nodes send to the receiver of a webhook.' };

/** Returns the exact description of this release. `portableDocument` turns it into the published one. */
export function openApiDocument(operations: Operations) {
  const schemas: Components = {};
  const paths: Record<string, Record<string, unknown>> = {};
  for (const [id, operation] of Object.entries(operations))
    (paths[operation.path] ??= {})[operation.method.toLowerCase()] = operationObject(id, operation, schemas);
  const webhooks = Object.values(operations).flatMap(({ webhook }) => webhook ?? []);
  return {
    openapi: '3.1.1',
    info: {
      title: 'Shortlink',
      // The version of the API, as in /api/v1. Releases only add to it.
      version: '1.0.0',
      'x-release': releaseNumber,
      summary: 'A self-hosted, highly available URL shortener.',
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    // Relative to the document, so that it also holds under a proxy's path prefix.
    servers: [{ url: '.' }],
    tags: [...Object.entries(tags).map(([name, text]) => ({ name, description: text })), receiverTag],
    paths,
    webhooks: Object.fromEntries(webhooks.map((webhook) => [webhook.id, { post: webhookObject(webhook, schemas) }])),
    components: { schemas, headers: sharedHeaders, securitySchemes },
  };
}

function webhookObject({ id, headers, body, ...texts }: OutgoingRequest, components: Components): object {
  return {
    operationId: id,
    tags: [receiverTag.name],
    ...texts,
    parameters: Object.entries(headers).map(([name, description]) => ({
      name,
      in: 'header',
      required: true,
      description,
      schema: { type: 'string' },
    })),
    requestBody: {
      required: true,
      content: { 'application/json': { schema: toJsonSchema(body, components) } },
    },
    responses: { '2XX': { description: 'The event was received. After any other status, it is sent again.' } },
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
  const errors = [...Map.groupBy(errorsOf(operation), statusOf)].map(([status, kinds]) => {
    const types = kinds.map(problemType).join(', ');
    return [status, { description: types, ...errorHeaders[status], content: problemContent }] as const;
  });
  return {
    operationId,
    tags: [tag],
    summary,
    ...(description === undefined ? {} : { description }),
    security: access === 'public' ? [] : [{ token: [] }, { token: [], team: [] }],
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
