// SPDX-License-Identifier: Apache-2.0
// Usage: failover.js CLIENT NAME FIRST_NODE SECOND_NODE. Prints the outcome of calls that begin with the first node.
import process from 'node:process';

const [library, name, ...nodes] = process.argv.slice(2);
const { connect } = await import(library);

const calls = {
  publish: (client) => client.room(name).publish('hello'),
  addToSeries: (client) => client.api.addToSeries({ series: name, body: { sums: { count: 1 } } }),
  createLink: (client) => client.links.create({ url: 'https://example.com/', code: name }),
  append: (client) => client.stream(name).append('hello'),
  watch: async (client) => {
    for await (const { changes } of client.watch({ links: [name] })) if (changes.length > 0) return;
  },
};

const outcomes = {};
for (const [call, send] of Object.entries(calls)) {
  const client = connect({ nodes, token: process.env.SHORTLINK_TOKEN, timeoutMs: 60_000 });
  outcomes[call] = await send(client).then(
    () => 'ok',
    (error) => error.name,
  );
}
process.stdout.write(`${JSON.stringify(outcomes)}\n`);
