// Defines the requests of `rockpool nearby`. Challenges and proofs are in hex, as greeting.ts describes.

import { map } from '@rockpool/protocol';
import {
  anyId,
  NAME_CHARACTERS_MAX,
  orNull,
  PATH_CHARACTERS_MAX,
  request,
  requestTable,
  typedText,
} from '../../agent/request.ts';

export const NEARBY = requestTable({
  /**
   * Returns the state of the agent's receiver. Given a `directory`, the agent first starts receiving from the person's
   * devices. Given null, the agent first stops receiving.
   */
  nearby: request(
    map({}, { directory: orNull(typedText(PATH_CHARACTERS_MAX)) }),
    (input, { nearby }) => nearby.answer(input),
  ),
  nearbyProve: request(map({ challenge: anyId }), ({ challenge }, { nearby }) =>
    nearby.device.prove(challenge),
  ),
  nearbyCheck: request(
    map({ challenge: anyId, proof: typedText(NAME_CHARACTERS_MAX) }),
    ({ challenge, proof }, { nearby }) => nearby.device.check(challenge, proof),
  ),
});
