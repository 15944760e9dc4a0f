// Defines the texts for users about servers and paths. The text ids of a path error contain the error's code.

import { textsOf } from '../base/text/wording.ts';

export const say = textsOf({
  serversUnreachable: 'The servers are out of reach. What cannot be sent waits on this device.',
  lostByServers:
    'The servers were restored from an older state and do not know this device. This device sends them the missing data and connects again by itself.',
  tooFewNodes: 'Node {node} stopped; tell whoever runs the servers',
  nodeStopped: 'Node {node} stopped; no action needed',
  nodeBack: 'Node {node} is back',
  cannotConnect:
    'This device hides its network address, and your server does not pass its data on. So it cannot connect to any other device. Ask whoever runs the server to turn that on, or stop hiding the address.',
  'ownBlocked.reason':
    'Your device reaches no address server. Its network or the server may block direct connections.',
  'ownBlocked.help':
    'Try another network, such as a phone’s hotspot. If that does not help, ask whoever runs the server to open its UDP ports.',
  'otherBlocked.reason':
    'The other device reaches no address server. Its network may block direct connections.',
  'otherBlocked.help': 'The other device has to use another network, such as a phone’s hotspot.',
  'noAnswer.reason': 'The other device does not answer.',
  'noAnswer.help': 'It may be asleep. Rockpool tries again by itself.',
  'strictRouters.reason':
    'The routers of your two networks do not let the devices find each other.',
  'strictRouters.help':
    'A third device of the pool that reaches both and relays for others can connect you, such as an always-on device. Or connect one of the two devices to another network, such as a phone’s hotspot, or both to the same one.',
  'noPath.reason': 'No direct way between your two networks was found.',
  'noPath.help':
    'A third device of the pool that reaches both and relays for others can connect you, such as an always-on device. Or connect one of the two devices to another network, such as a phone’s hotspot, or both to the same one.',
  'relayFault.none':
    'A relay would connect you, but your server has none. Ask whoever runs the server to turn it on. Until then, the same Wi-Fi or an always-on device can help.',
  'relayFault.unreached':
    'This device does not reach your server’s relay either. Tell whoever runs the server, or try another network.',
  'relayFault.closed':
    'Both devices reach your server’s relay, but nothing got through. If this lasts, ask whoever runs the server to check its ports.',
  'noRelay.reason': 'Your own device hides its address, and your server has no relay for it.',
  'noRelay.help': 'Ask whoever runs the server for a relay (TURN), or stop hiding the address.',
  'relaySilent.reason':
    'Your own device hides its address, and your server’s relay does not answer.',
  'relaySilent.help':
    'Rockpool tries again by itself. Tell whoever runs the server, or stop hiding the address.',
});
