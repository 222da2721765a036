// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { utf8 } from '@shortlink/common/bytes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { Boundary, TopicService } from '@shortlink/proto/topics.ts';
import { expect, onTestFinished, test } from 'vitest';
import { asApp, startGrpc } from './testing/grpc-fixture.ts';

test('a topic is created, consumed, reset and deleted over gRPC', async () => {
  const grpc = await startGrpc();
  onTestFinished(async () => grpc.close());
  const client = serviceClient(TopicService, grpc.client);
  const { method } = TopicService;
  const [topic, group, member] = ['orders', 'billing', 'a'];
  await client.createTopic(
    create(method.createTopic.input, { topic, partitions: 1, contentType: 'text/plain' }),
    asApp,
  );
  const messages = [{ value: utf8('tea') }, { value: utf8('coffee') }];
  const appended = await client.append(create(method.append.input, { topic, key: 'ann', messages }), asApp);
  expect(appended).toMatchObject({ partition: 0, firstNumber: 1n, nextNumber: 3n });

  const heartbeat = async (held: { epoch: bigint }[]) =>
    (await client.heartbeat(create(method.heartbeat.input, { topic, group, member, held }), asApp)).assignments;
  const epoch = (await heartbeat([]))[0]?.epoch ?? 0n;
  const commit = create(method.commitOffset.input, { topic, group, epoch, offset: 2n });
  await client.commitOffset(commit, asApp);
  expect(await heartbeat([{ epoch }])).toMatchObject([{ stream: 'orders.0', epoch, offset: 2n }]);
  const status = await client.getGroup(create(method.getGroup.input, { topic, group }), asApp);
  expect(status.group).toMatchObject({ members: [member], lag: 1n, partitions: [{ member, offset: 2n }] });

  const reset = create(method.resetOffsets.input, { topic, group, to: { case: 'boundary', value: Boundary.LATEST } });
  expect((await client.resetOffsets(reset, asApp)).group?.lag).toBe(0n);
  await expect(client.commitOffset(commit, asApp)).rejects.toThrow('FAILED_PRECONDITION');

  await client.leaveGroup(create(method.leaveGroup.input, { topic, group, member }), asApp);
  await client.deleteGroup(create(method.deleteGroup.input, { topic, group }), asApp);
  const { topics } = await client.listTopics(create(method.listTopics.input), asApp);
  expect(topics).toMatchObject([{ name: topic, contentType: 'text/plain', groups: [] }]);
  await client.deleteTopic(create(method.deleteTopic.input, { topic }), asApp);
  await expect(client.getTopic(create(method.getTopic.input, { topic }), asApp)).rejects.toThrow('NOT_FOUND');
});
