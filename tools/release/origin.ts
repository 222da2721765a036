// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { versionOf } from './set-version.ts';

/** The public images that ours are built with. Undefined: those that the Dockerfile names, whatever is here under these names. */
export interface BaseImages {
  readonly buildImage: string | undefined;
  readonly runtimeImage: string | undefined;
}

const digest = /@sha256:[\da-f]{64}$/;

/** Returns why what is built from this tree is no release: nobody could say later what it was made of. */
export function reasonsToBeLocal(root: string, { buildImage = '', runtimeImage = '' }: BaseImages): string[] {
  const version = versionOf(root);
  const changes = execFileSync('git', ['status', '--porcelain'], { cwd: root, encoding: 'utf8' });
  return [
    ...(version.includes('-') ? [`${version} is a development version`] : []),
    ...(changes === '' ? [] : ['there are changes that are not committed']),
    ...(digest.test(buildImage) ? [] : ['BUILD_IMAGE is not pinned to a digest']),
    ...(digest.test(runtimeImage) ? [] : ['RUNTIME_IMAGE is not pinned to a digest']),
  ];
}

/** Returns flags of `docker build`. Only a release is labelled as one. */
export function imageArguments({ buildImage, runtimeImage }: BaseImages, isRelease: boolean): string {
  const values = { BUILD: isRelease ? 'release' : 'local', BUILD_IMAGE: buildImage, RUNTIME_IMAGE: runtimeImage };
  return Object.entries(values)
    .flatMap(([name, value]) => (value === undefined ? [] : [`--build-arg ${name}=${value}`]))
    .join(' ');
}
