// SPDX-License-Identifier: Apache-2.0
import type { DescribedSchema, Fields } from '../../../operator/src/crd/schema.ts';
import { celValidator } from '../../../operator/src/crd/testing/cel-validator.ts';
import { readFixture, readRuleCases } from '../../../operator/src/crd/testing/rule-cases.ts';

interface Accepted {
  readonly name: string;
  readonly before?: Fields | undefined;
  readonly after: Fields;
}

/**
 * Returns the ShortLinkClusters that a release accepted but `schema` rejects, with the reasons. `directory` contains
 * the release's `crds/fixtures`. Unlike field names and limits, CEL rules cannot be compared between two schemas, so
 * the current rules are run on these objects instead.
 */
export async function rejectedResources(schema: DescribedSchema, directory: string): Promise<string[]> {
  const judge = celValidator(schema);
  const completeObjects: Accepted[] = ['minimal.yaml', 'full.yaml'].map((name) => ({
    name,
    after: readFixture(directory, name),
  }));
  const cases = readRuleCases(directory).filter(({ isAccepted }) => isAccepted);
  const verdicts = [...completeObjects, ...cases].map(async ({ name, before, after }) =>
    (await judge(before, after)).map((verdict) => `${name} > is rejected: ${verdict}`),
  );
  return (await Promise.all(verdicts)).flat();
}
