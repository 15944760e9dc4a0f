// The user-facing texts of the connection check.

import { textsOf } from '../../base/text/wording.ts';

export const say = textsOf({
  'summary.otherCluster': 'Another Rockpool answers at this address. It does not know this device.',
  'summary.suspended':
    'Your account is suspended. Open connections go on; ask whoever runs the servers.',
  'summary.offline': 'The servers are out of reach. Open connections go on; new ones have to wait.',
  'summary.blocked':
    'No address server answers. This network or the server may block direct connections.',
  'summary.oneLost': 'One device cannot be reached from here.',
  'summary.severalLost': '{count} devices cannot be reached from here.',
  'summary.relayFails': 'The relay of your server does not work.',
  'summary.strict': 'From here, only devices on some networks can be reached.',
  'summary.unknown': 'Not everything could be tested.',
  'summary.good': 'This network is fine for Rockpool.',
  'router.none.title': 'No router in between',
  'router.none.words':
    'The servers see this device under its own address. If that is an address on the internet, every other device can reach it.',
  'router.easy.title': 'A router that is easy to get through',
  'router.letsAnyone.words':
    'The router keeps one address for this device, where every other device can reach it.',
  'router.letsKnownAddresses.words':
    'The router keeps one address for this device, and lets in devices that this one has written to.',
  'router.letsKnownPorts.title': 'An ordinary router',
  'router.letsKnownPorts.words':
    'The router keeps one address for this device, and lets in answers only from the exact address and port that this device has written to. This works with most networks, but not with strict routers, which use a new address for each connection.',
  'router.steady.title': 'An ordinary router, or none',
  'router.steady.words':
    'This device keeps one address on the internet. This works with most networks.',
  'router.changing.title': 'A strict router',
  'router.changing.words':
    'The router uses a new address for each connection, so that others cannot know where to answer. Only devices on the same network and on very open networks can be reached.',
  'router.changing.help':
    'Use another network, such as a phone’s hotspot, or ask whoever runs this one for newer addresses (IPv6), which need no such router.',
  'router.untested.title': 'Router not tested',
  'router.blocked.words': 'No address server answered, so the router could not be tested.',
  'router.unknown.words': 'A test of the router needs answers from two address servers.',
  'wayOut.untested.title': 'Direct connections not tested',
  'wayOut.untested.words': 'No address server is known for the test.',
  'wayOut.untested.helpOnline':
    'Devices on the same network still find each other. For others, ask whoever runs the server for an address server.',
  'wayOut.untested.helpOffline':
    'While the servers are out of reach, this is expected. Try again once they are back.',
  'wayOut.open.title': 'Direct connections get out',
  'wayOut.open.words':
    'This network lets through the traffic (UDP) that devices exchange directly.',
  'wayOut.blocked.title': 'Direct connections may be blocked',
  'wayOut.blocked.words':
    'No address server answered. Either this network lets no UDP out, or the server’s UDP ports are closed. Devices on the same network can still be reached.',
  'wayOut.blocked.help':
    'Try another network, such as a phone’s hotspot. If that does not help, ask whoever runs the server to open its UDP ports.',
  'ipv6.works.title': 'Newer addresses (IPv6) work',
  'ipv6.works.words': 'If both devices have one, their routers need not translate addresses.',
  'ipv6.address.title': 'This device has a newer address (IPv6)',
  'ipv6.none.title': 'No newer addresses (IPv6)',
  'ipv6.none.words':
    'This is common and no fault. With IPv6, a strict router would not prevent connections.',
  'ipv6.unknown.title': 'Newer addresses (IPv6) not tested',
  'ipv6.unknown.words': 'No address server has an IPv6 address for the test.',
  'servers.none.title': 'No address servers known',
  'servers.none.wordsOnline': 'The server that this device is connected to names none.',
  'servers.none.wordsOffline': 'This device learns them from a server once it is connected.',
  'servers.answered.title': '{count} of {total} address servers answered',
  'servers.answered.words':
    'Address servers tell a device under which address others see it. One that answers is enough.',
  'relay.none.title': 'Your server has no relay',
  'relay.none.words':
    'Devices on some networks can reach each other only through a third device of their pool, or a relay.',
  'relay.none.help': 'Whoever runs the server can start a relay there with ROCKPOOL_RELAY=yes.',
  'relay.membersOnly.title': 'Relay not tested',
  'relay.membersOnly.words':
    'Only members may use the relay, so this test needs a device of an account.',
  'relay.membersOnly.help':
    'Start an agent here with "rockpool agent", and test again without naming servers.',
  'relay.works.title': 'The relay of your server works',
  'relay.works.words': 'Devices without a direct way to each other connect through {url}.',
  'relay.closed.title': 'Nothing comes through the relay of your server',
  'relay.closed.words': '{url} accepts this device, but data sent through it does not arrive.',
  'relay.closed.help': 'Ask whoever runs the server to open the relay’s UDP ports, 49152 to 53247.',
  'relay.sameNetwork.title': 'The relay of your server answers',
  'relay.sameNetwork.words':
    '{url} accepts this device. Whether data arrives through it cannot be tested from the server’s own network.',
  'relay.sameNetwork.help': 'Test again from another network, such as a phone’s hotspot.',
  'relay.refused.title': 'The relay of your server refuses this device',
  'relay.refused.words': '{url} answers, but rejects the password that the server issued.',
  'relay.refused.help':
    'Ask whoever runs the server to restart nodes and relay, so that they have the same secret, and to check their clocks.',
  'relay.silent.title': 'The relay of your server does not answer',
  'relay.silent.words': '{url} did not answer.',
  'relay.silent.help':
    'Ask whoever runs the server to check that the relay runs, and to open its UDP port.',
  'peer.unreachable': 'The device cannot be reached.',
  'peer.indirect': 'Online. Messages and files come and go through other devices.',
  'peer.connecting': 'Connecting',
  'peer.relayed': 'Through a relay server',
  'peer.direct': 'Direct',
  'peer.directIpv6': 'Direct, by newer addresses (IPv6)',
  'peer.directLocal': 'Direct, without a router in between',
  'peer.directInternet': 'Direct, over the internet',
  'peer.lossy': 'Many packets get lost. Use a cable, or move closer to the Wi-Fi router.',
  'peer.through': 'Connected through {device}',
});
