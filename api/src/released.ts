// SPDX-License-Identifier: Apache-2.0
/**
 * The operations of releases 0.1 and 0.2, which stay as lenient as they were released: those without query parameters
 * ignore the query string, and the `Host` allow-list applies to them only on request. Never add to this list.
 */
export const lenientOperations: ReadonlySet<string> = new Set([
  ...['createLink', 'createLinks', 'listLinks', 'getLink', 'updateLink', 'deleteLink'],
  ...['listKeys', 'getKey', 'putKey', 'deleteKey', 'change'],
  ...['listStreams', 'getStream', 'configureStream', 'deleteStream'],
  ...['listMessages', 'getMessage', 'trimStream', 'deleteMessage'],
  ...['issueToken', 'denyToken', 'watch', 'getDescription'],
  ...['getCluster', 'raiseLevel', 'removeNode', 'cancelRemoveNode', 'transferLeadership'],
  ...['takeOperatorEpoch', 'holdNode', 'releaseNode', 'hastenNode'],
  ...['uploadShard', 'uploadShards', 'listChunks', 'collectChunks', 'scrubChunks', 'getChunkJob'],
]);
