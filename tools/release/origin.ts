// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { versionOf } from './set-version.ts';

/**
 * The base images for the build. An undefined field selects the Dockerfile's default tag, which could refer to any
 * local image.
 */
export interface BaseImages {
  readonly buildImage: string | undefined;
  readonly runtimeImage: string | undefined;
}

const digest = /@sha256:[\da-f]{64}$/;

/**
 * Returns the reasons why a build from this working tree does not qualify as a release. A release must be traceable to
 * its exact sources and base images.
 */
export function reasonsNotARelease(root: string, { buildImage = '', runtimeImage = '' }: BaseImages): string[] {
  const version = versionOf(root);
  const changes = execFileSync('git', ['status', '--porcelain'], { cwd: root, encoding: 'utf8' });
  return [
    ...(version.includes('-') ? [`${version} is a development version`] : []),
    ...(changes === '' ? [] : ['there are changes that are not committed']),
    ...(digest.test(buildImage) ? [] : ['BUILD_IMAGE is not pinned to a digest']),
    ...(digest.test(runtimeImage) ? [] : ['RUNTIME_IMAGE is not pinned to a digest']),
  ];
}

/** Returns the `docker build` flags that select the base images and label the image as a release or a local build. */
export function imageArguments({ buildImage, runtimeImage }: BaseImages, isRelease: boolean): string {
  const values = { BUILD: isRelease ? 'release' : 'local', BUILD_IMAGE: buildImage, RUNTIME_IMAGE: runtimeImage };
  return Object.entries(values)
    .flatMap(([name, value]) => (value === undefined ? [] : [`--build-arg ${name}=${value}`]))
    .join(' ');
}
