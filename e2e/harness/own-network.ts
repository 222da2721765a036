// SPDX-License-Identifier: Apache-2.0
// Runs programs in a separate network namespace that has only IPv4 or only IPv6 addresses.
import { spawnSync } from 'node:child_process';
import { arch, platform, userInfo } from 'node:os';

export type Family = 'IPv4' | 'IPv6';

/**
 * The pod network for each address family. Pod addresses start with `prefix`, and `bridge` is the address of the bridge
 * between the pods and the tests.
 */
export const podNet = {
  IPv4: { prefix: '10.99.0.', length: 24, bridge: '10.99.0.254', host: '127.0.0.1', other: '-6' },
  IPv6: { prefix: 'fd00::', length: 64, bridge: 'fd00::ffff', host: '::1', other: '-4' },
} as const satisfies Readonly<Record<Family, unknown>>;
export const podBridge = 'pods';

/** Creates network and mount namespaces in which the current user has root privileges. */
const unshare = ['unshare', ...(userInfo().uid === 0 ? [] : ['--user', '--map-root-user']), '--net', '--mount'];

/**
 * A Perl script that runs a command with IPv6 sockets disabled, as if the kernel were booted with `ipv6.disable=1`. The
 * script's seccomp filter makes socket(AF_INET6, …) fail with EAFNOSUPPORT. System call numbers depend on the CPU
 * architecture.
 */
const withoutIpv6Sockets = `
my ($prctl, $socket) = @{{ x64 => [157, 41], arm64 => [167, 198] }->{shift @ARGV}};
my ($load, $equals, $return) = (0x20, 0x15, 0x06);
my $filter = join '', map { pack 'SCCL', @$_ } (
  [$load, 0, 0, 0], [$equals, 0, 3, $socket], [$load, 0, 0, 16], [$equals, 0, 1, 10],
  [$return, 0, 0, 0x00050000 | 97], [$return, 0, 0, 0x7fff0000]);
my $program = pack 'S x6 P', 6, $filter;
syscall($prctl, 38, 1, 0, 0, 0) == 0 && syscall($prctl, 22, 2, $program) == 0 or die "no filter: $!";
exec { $ARGV[0] } @ARGV or die "$ARGV[0]: $!";`;

/**
 * Returns the script that sets up the namespace. The script mounts the file $E2E_HOSTS as /etc/hosts. It also mounts a
 * private /run directory, because `ip netns` stores its namespaces there.
 */
function script(family: Family): string {
  const { other, bridge, length } = podNet[family];
  return `
set -eu
ip link set lo up
ip ${other} address flush dev lo
ip link add ${podBridge} type bridge
ip link set ${podBridge} addrgenmode none
ip address add ${bridge}/${length} dev ${podBridge}${family === 'IPv6' ? ' nodad' : ''}
ip link set ${podBridge} up
mount -t tmpfs tmpfs /run
mount --bind "$E2E_HOSTS" /etc/hosts
exec "$@"`;
}

/** Wraps a command so that it runs in a separate network. All addresses in that network belong to `family`. */
export function inOwnNetwork(family: Family, command: readonly string[]): readonly string[] {
  const filter = family === 'IPv6' ? [] : ['perl', '-e', withoutIpv6Sockets, arch()];
  return [...unshare, 'sh', '-c', script(family), 'sh', ...filter, ...command];
}

/** Returns the reason why `inOwnNetwork` does not work on this machine, or undefined if it works. */
export function whyNoOwnNetwork(family: Family): string | undefined {
  if (platform() !== 'linux') return 'only Linux has network namespaces';
  const [program = '', ...args] = inOwnNetwork(family, ['ip', 'netns', 'add', 'tried']);
  const { status, error, stderr } = spawnSync(program, args, { env: { ...process.env, E2E_HOSTS: '/etc/hosts' } });
  return status === 0
    ? undefined
    : `cannot create an ${family}-only network namespace: ${error?.message ?? String(stderr)}`;
}
