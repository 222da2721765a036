// SPDX-License-Identifier: Apache-2.0
// Runs programs in a separate network namespace that has only IPv4 or only IPv6 addresses.
import { spawnSync } from 'node:child_process';
import { arch, platform, userInfo } from 'node:os';

export type Family = 'IPv4' | 'IPv6';

export const loopback: Readonly<Record<Family, string>> = { IPv4: '127.0.0.1', IPv6: '::1' };

/** For each family, the address of the only other interface, and the `ip` flag that selects the other family. */
const networks = {
  IPv4: { address: '10.99.0.1/24', other: '-6' },
  IPv6: { address: 'fd00::1/64 nodad', other: '-4' },
} as const;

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

/** Returns the script that sets up the namespace. The script mounts the file $E2E_HOSTS as /etc/hosts. */
function script(family: Family): string {
  const { address, other } = networks[family];
  return `
set -eu
ip link set lo up
ip ${other} address flush dev lo
ip link add eth0 type bridge
ip link set eth0 addrgenmode none
ip address add ${address} dev eth0
ip link set eth0 up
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
  const [program = '', ...args] = inOwnNetwork(family, ['true']);
  const { status, error, stderr } = spawnSync(program, args, { env: { ...process.env, E2E_HOSTS: '/etc/hosts' } });
  return status === 0
    ? undefined
    : `cannot create an ${family}-only network namespace: ${error?.message ?? String(stderr)}`;
}
