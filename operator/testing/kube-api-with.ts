// SPDX-License-Identifier: Apache-2.0
import type { KubeApi } from '../src/ports/kube-api.ts';

/** Returns an API that behaves like `api`, except for the given methods. */
export function kubeApiWith(api: KubeApi, methods: Partial<KubeApi>): KubeApi {
  return {
    get: (...call) => api.get(...call),
    list: (...call) => api.list(...call),
    watch: (...call) => api.watch(...call),
    create: (...call) => api.create(...call),
    replace: (...call) => api.replace(...call),
    apply: (...call) => api.apply(...call),
    patchMetadata: (...call) => api.patchMetadata(...call),
    delete: (...call) => api.delete(...call),
    evict: (...call) => api.evict(...call),
    ...methods,
  };
}
