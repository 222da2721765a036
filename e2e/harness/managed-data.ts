// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { create } from '@bufbuild/protobuf';
import { Client, credentials, Metadata } from '@grpc/grpc-js';
import { connect } from '@shortlink/client';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import type { ClientCallOptions, ServiceClient } from '@shortlink/proto/grpc-service.ts';
import { ManagedService } from '@shortlink/proto/managed.ts';
import { expectImportedLinks, writeImportedLinks } from './imported-links.ts';
import { expectPastCampaign, writePastCampaign } from './past-campaign.ts';
import type { TestNode } from './test-node.ts';

const { method } = ManagedService;
const domain = {
  name: 'apps.example',
  primaryHost: 'new-apps.example',
  aliases: ['www.apps.example'],
  creators: ['k8s-key:web/*'],
  caseInsensitive: true,
  previewPage: true,
};
const site = { organization: 'Apps', texts: 'it.continue: Continua', assetLinks: '[]' };
const link = { code: 'moved@apps.example', url: 'https://example.com/moved', redirectStatus: 308 };
const reusable = { domain: domain.name, url: link.url, redirectStatus: link.redirectStatus, reuse: true };
const timeoutMs = 60_000;

interface Key {
  readonly id: string;
  readonly token: string;
}

/**
 * Test data that the Kubernetes operator would write: a managed domain with links, and an API key for each region. It
 * also includes the statistics and shared report of a past campaign, imported links and an alias.
 */
export class ManagedData {
  readonly #adminToken: string;
  readonly #keys = new Map<string, Key>();
  #derivedCode: string | undefined;
  #reportToken = '';

  private constructor(adminToken: string) {
    this.#adminToken = adminToken;
  }

  /** @param regions the regions that get a key. The name of the first region is empty. */
  static async write(node: TestNode, adminToken: string, regions: readonly string[] = ['']): Promise<ManagedData> {
    const data = new ManagedData(adminToken);
    await call(node, adminToken, async (service, options) => {
      const { rejected } = await service.syncDomains(
        create(method.syncDomains.input, { domains: [{ ...domain, site }] }),
        options,
      );
      assert.deepEqual(rejected, []);
      for (const region of regions) {
        const request = { region, creatorId: 'k8s-key:web/shop', settings: { role: 'viewer' } };
        data.#keys.set(region, await service.createKey(create(method.createKey.input, request), options));
      }
    });
    const { api } = connect({ nodes: [node.api], token: adminToken, timeoutMs });
    // Both links end up equivalent. Search prefers the older one, so only the stored hash key leads to the derived code.
    await api.createLink({ body: { ...link, url: `${link.url}/draft` } });
    data.#derivedCode = (await api.createLink({ body: reusable })).code;
    await api.updateLink({ code: link.code, body: { url: link.url } });
    data.#reportToken = await writePastCampaign(api, node);
    await writeImportedLinks(api);
    return data;
  }

  /**
   * Checks that the domain is still managed, that reuse derives the same code, and that the keys are still valid and managed.
   * @param node a node of the first region
   * @param regions the regions whose keys the first region must list
   */
  async expectStored(node: TestNode, regions: readonly string[] = ['']): Promise<void> {
    const apiAs = (token: string) => connect({ nodes: [node.api], token, timeoutMs }).api;
    const { domains } = await apiAs(this.#adminToken).listDomains();
    assert.partialDeepStrictEqual(
      domains.find(({ name }) => name === domain.name),
      { ...domain, managed: true },
    );
    assert.deepEqual(await apiAs(this.#adminToken).getDomainSite({ domain: domain.name }), site);
    assert.partialDeepStrictEqual(await apiAs(this.#adminToken).getLink({ code: link.code }), link);
    const { code, reused } = await apiAs(this.#adminToken).createLink({ body: reusable });
    assert.deepEqual({ code, reused }, { code: this.#derivedCode, reused: true });
    await expectPastCampaign(apiAs(this.#adminToken), this.#reportToken);
    await expectImportedLinks(apiAs(this.#adminToken));
    for (const { token } of this.#keys.values()) await apiAs(token).listDomains();
    const { keys } = await call(node, this.#adminToken, async (service, options) =>
      service.listKeys(create(method.listKeys.input), options),
    );
    const expected = regions.map((region) => this.#keys.get(region)?.id);
    assert.deepEqual(new Set(keys.map(({ id }) => id)), new Set(expected));
  }
}

/** Creates a member's key as the operator of the first region does. */
export async function createManagedKey(node: TestNode, adminToken: string, creatorId: string): Promise<Key> {
  const request = create(method.createKey.input, { creatorId, settings: { role: 'member' } });
  return call(node, adminToken, async (service, options) => service.createKey(request, options));
}

async function call<T>(
  node: TestNode,
  adminToken: string,
  run: (service: ServiceClient<typeof ManagedService>, options: ClientCallOptions) => Promise<T>,
): Promise<T> {
  const client = new Client(node.grpc, credentials.createInsecure());
  const metadata = new Metadata({ waitForReady: true });
  metadata.set('authorization', `Bearer ${adminToken}`);
  try {
    return await run(serviceClient(ManagedService, client), { metadata, deadline: Date.now() + timeoutMs });
  } finally {
    client.close();
  }
}
