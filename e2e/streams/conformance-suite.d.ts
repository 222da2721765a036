// SPDX-License-Identifier: Apache-2.0

/**
 * Declares the parts of the conformance suite's API that these tests use. Type checking then works even if the suite is
 * not installed.
 */
declare module '@durable-streams/server-conformance-tests' {
  export function runConformanceTests(options: { readonly baseUrl: string }): void;
}
