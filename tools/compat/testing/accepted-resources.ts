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
 * Validates a release's accepted ShortLinkClusters against `schema`, and returns the rejections. `directory` must
 * contain the release's `crds/fixtures`. CEL rules cannot be compared between two schemas the way field names and
 * limits can. Running the current rules on these objects takes the place of that comparison.
 */
export async function rejectedResources(schema: DescribedSchema, directory: string): Promise<string[]> {
  const validate = celValidator(schema);
  const completeObjects: Accepted[] = ['minimal.yaml', 'full.yaml'].map((name) => ({
    name,
    after: readFixture(directory, name),
  }));
  const cases = readRuleCases(directory).filter(({ isAccepted }) => isAccepted);
  const verdicts = [...completeObjects, ...cases].map(async ({ name, before, after }) =>
    (await validate(before, after)).map((verdict) => `${name} > is rejected: ${verdict}`),
  );
  return (await Promise.all(verdicts)).flat();
}
