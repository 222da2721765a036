// SPDX-License-Identifier: Apache-2.0
// Derives from message text what nodes before release 0.7 do not report in a field. No other code may match the product's
// messages. The clients and operators of those releases match the same texts, so nodes must keep sending them.

interface Cause {
  readonly message?: string | undefined;
  readonly field?: string | undefined;
  readonly reason?: string | undefined;
}

interface Obstacle {
  readonly reason?: string;
  readonly message: string;
}

const reasonPatterns = Object.entries({
  noQuorum: /^this node cannot reach a quorum/,
  salvaged: /^this cluster was salvaged/,
  unknownField: /^\S+ is not a known (?:field|query parameter)/,
  missingGrant: /^the token lacks (?:the grant|a) "/,
  ownHost: /^(?:the URL|\S+) must not point to this service itself/,
});

/** Returns the reason of an error or of a rejected import row. */
export function reasonOf({ reason, message = '' }: Cause): string | undefined {
  return reason ?? reasonPatterns.find(([, pattern]) => pattern.test(message))?.[0];
}

/** Returns the field for which an import row was rejected. For older nodes, it finds only those that importers handle. */
export function rejectedFieldOf({ field, message = '' }: Cause): string | undefined {
  if (field !== undefined) return field;
  if (message.startsWith('the URL ')) return 'url';
  return /^(?:links with the field ")?(forwardPath|urlTemplate)\b/.exec(message)?.[1];
}

/** Returns the percent-encoded creator ID for which an older node rejected an import. */
export function forbiddenCreatorOf({ message = '' }: Cause): string | undefined {
  return /lacks the grant "write creatorId=(\S*)"/.exec(message)?.[1];
}

/** Returns whether an older node exited because it does not support gs:// or azure:// URLs. */
export function isUnknownStoreError(message: string): boolean {
  return message.includes('use file:///FOLDER, s3://BUCKET or s3://BUCKET/PREFIX');
}

/** Returns why a node will not become ready without an administrator's action, given its status. */
export function obstacleOf(status: {
  readonly obstacle?: Obstacle | undefined;
  readonly waitingFor: string | null;
}): Obstacle | undefined {
  const { obstacle, waitingFor } = status;
  if (obstacle !== undefined || waitingFor === null) return obstacle;
  if (waitingFor.startsWith('formation is refused')) return { reason: 'storeInUse', message: waitingFor };
  const message = /^nothing: (.*)/s.exec(waitingFor)?.[1];
  if (message === undefined) return undefined;
  const reason = reasonOf({ message });
  return reason === undefined ? { message } : { reason, message };
}
