// SPDX-License-Identifier: Apache-2.0
// Takes the place of `@types/node` in the projects that must compile without it. The declarations of `@exodus/bytes`
// refer to that package, which would make all globals of Node.js available.
declare const hasNodeTypes: false;
