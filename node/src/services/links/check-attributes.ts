// SPDX-License-Identifier: Apache-2.0
// Normalizes and validates the attributes in a request, and checks that the cluster can store them.
import { ServiceError } from '@shortlink/common/errors.ts';
import { recordLevel } from '@shortlink/common/levels.ts';
import {
  attributeProblem,
  linkAttributeNames,
  linkAttributes,
  normalizeAttribute,
} from '@shortlink/common/link-attributes.ts';
import type { LinkAttributeChanges, LinkAttributes } from '@shortlink/common/link-attributes.ts';
import type { LinkExtension } from '../../core/statemachine/commands/links/link-extension.ts';
import type { CallOptions } from '../../ports/shards.ts';
import type { ServiceDependencies } from '../shared/dependencies.ts';
import { requireLevel } from '../shared/require-level.ts';
import type { LevelRequirement } from '../shared/require-level.ts';

/** Returns the attributes that the request names, with an empty value for each one it clears. @throws ServiceError invalid */
export function checkAttributes(request: LinkAttributeChanges): LinkAttributes | undefined {
  let attributes: LinkAttributes | undefined;
  for (const name of linkAttributeNames) {
    const given = request[name];
    if (given === undefined) continue;
    const value = normalizeAttribute(name, given);
    const problem = attributeProblem(name, value);
    if (problem !== undefined) throw new ServiceError('invalid', problem, { field: name });
    attributes = Object.assign(attributes ?? {}, { [name]: value });
  }
  return attributes;
}

/** Returns the feature level that a link command needs; undefined if every release can apply it. */
export function requirementOf({ attributes, ifCreator }: LinkExtension): LevelRequirement | undefined {
  const name = attributes && linkAttributeNames.findLast((one) => attributes[one] !== undefined);
  if (name !== undefined) return { level: linkAttributes[name].level, feature: `links with the field "${name}"` };
  return ifCreator === undefined ? undefined : { level: recordLevel, feature: 'permissions by link owner' };
}

/** @throws ServiceError unless every node can apply the command. */
export async function requireLevelFor(
  dependencies: ServiceDependencies,
  command: LinkExtension,
  options: CallOptions,
): Promise<void> {
  const requirement = requirementOf(command);
  if (requirement !== undefined) await requireLevel(dependencies, requirement, options);
}
