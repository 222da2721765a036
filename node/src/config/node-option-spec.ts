// SPDX-License-Identifier: Apache-2.0
import type { OptionSpec } from '@shortlink/common/config/option-values.ts';

/** Defines a node option. `make fix` generates the operator's table from `field`. */
export type NodeOptionSpec = OptionSpec & {
  /**
   * The ShortLinkCluster field that sets the option, with the same default and bounds. Undefined if the operator derives
   * the value from the pod and its files, or if the option is rarely needed and can be set through the pod template.
   */
  readonly field: `spec.${string}` | undefined;
};

export type NodeOptionTable = Readonly<Record<string, NodeOptionSpec>>;
