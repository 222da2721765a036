// SPDX-License-Identifier: Apache-2.0
import { create, toBinary } from '@bufbuild/protobuf';
import type { DescFile, DescMessage, DescService } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import { status } from '@grpc/grpc-js';
import {
  ErrorResponseSchema,
  FileDescriptorResponseSchema,
  ListServiceResponseSchema,
  ServerReflectionRequestSchema,
  ServerReflectionResponseSchema,
  ServiceResponseSchema,
} from '@shortlink/proto/reflection.ts';
import type {
  ServerReflection,
  ServerReflectionRequest,
  ServerReflectionResponse,
} from '@shortlink/proto/reflection.ts';
import { asPublicError, statusOf } from './grpc-errors.ts';
import { decodeMessage, encodeMessage } from './raw-service.ts';
import type { RawHandlers } from './raw-service.ts';
import { releaseMessage } from './within-memory.ts';

type ReflectionResult = ServerReflectionResponse['messageResponse'];

/**
 * Implements server reflection, from which tools such as grpcurl discover services and messages. The same handlers
 * serve v1 and v1alpha, which differ only in a package name that is not sent in messages.
 */
export function reflectionHandlers(services: readonly DescService[]): RawHandlers<typeof ServerReflection> {
  const respondTo = newResponder(services);
  return {
    serverReflectionInfo: (call) => {
      call.on('data', (bytes: Buffer) => {
        try {
          const request = decodeMessage(ServerReflectionRequestSchema, bytes);
          const response = create(ServerReflectionResponseSchema, {
            validHost: request.host,
            originalRequest: request,
            messageResponse: respondTo(request.messageRequest),
          });
          releaseMessage(bytes);
          if (call.write(encodeMessage(ServerReflectionResponseSchema, response))) return;
          call.pause();
          call.once('drain', () => call.resume());
        } catch (error) {
          call.emit('error', statusOf(asPublicError(error)));
        }
      });
      call.on('end', () => call.end());
    },
  };
}

function newResponder(services: readonly DescService[]) {
  const filesByName = new Map<string, DescFile>();
  for (const { file } of services) addFile(filesByName, file);
  const filesBySymbol = new Map<string, DescFile>();
  for (const file of filesByName.values()) {
    for (const symbol of symbolsOf(file)) filesBySymbol.set(symbol, file);
  }
  return (query: ServerReflectionRequest['messageRequest']): ReflectionResult => {
    switch (query.case) {
      case 'listServices': {
        const service = services.map(({ typeName: name }) => create(ServiceResponseSchema, { name }));
        return { case: 'listServicesResponse', value: create(ListServiceResponseSchema, { service }) };
      }
      case 'fileByFilename':
        return filesResponse(filesByName.get(query.value), query.value);
      case 'fileContainingSymbol':
        return filesResponse(filesBySymbol.get(query.value), query.value);
      case 'fileContainingExtension':
      case 'allExtensionNumbersOfType':
        return errorResponse(status.NOT_FOUND, 'this server defines no protobuf extensions');
      default:
        return errorResponse(status.INVALID_ARGUMENT, 'the request is empty or not supported by this version');
    }
  };
}

/** Returns the file with its transitive imports, so that clients need not request them separately. */
function filesResponse(file: DescFile | undefined, name: string): ReflectionResult {
  if (file === undefined) return errorResponse(status.NOT_FOUND, `${name} not found`);
  const files = new Map<string, DescFile>();
  addFile(files, file);
  const fileDescriptorProto = [...files.values()].map(({ proto }) => toBinary(FileDescriptorProtoSchema, proto));
  return { case: 'fileDescriptorResponse', value: create(FileDescriptorResponseSchema, { fileDescriptorProto }) };
}

function errorResponse(errorCode: number, errorMessage: string): ReflectionResult {
  return { case: 'errorResponse', value: create(ErrorResponseSchema, { errorCode, errorMessage }) };
}

function addFile(files: Map<string, DescFile>, file: DescFile): void {
  if (files.has(file.proto.name)) return;
  files.set(file.proto.name, file);
  for (const dependency of file.dependencies) addFile(files, dependency);
}

function symbolsOf(file: DescFile): readonly string[] {
  return [
    ...file.services.flatMap((service) => [
      service.typeName,
      ...service.methods.map(({ name }) => `${service.typeName}.${name}`),
    ]),
    ...file.enums.map(({ typeName }) => typeName),
    ...file.messages.flatMap(symbolsOfMessage),
  ];
}

function symbolsOfMessage(message: DescMessage): readonly string[] {
  return [
    message.typeName,
    ...message.fields.map(({ name }) => `${message.typeName}.${name}`),
    ...message.nestedEnums.map(({ typeName }) => typeName),
    ...message.nestedMessages.flatMap(symbolsOfMessage),
  ];
}
