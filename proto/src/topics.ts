// SPDX-License-Identifier: Apache-2.0
// The public name of generated code: importers do not depend on where it is stored.
export * from '../gen/shortlink/topics/v1/topics_pb.ts';
