// Hides a TURN server's repeated error responses from the native library. A server answers the first Allocate request
// with an error that contains the realm and nonce for the next request (RFC 8489, section 9.2), and answers each
// retransmission in the same way. If the first response takes more than half a second, the library retransmits. The
// library would then mistake the second error for wrong credentials and give up on the server, so only the first error
// is passed on.

const ALLOCATE_REQUEST = 0x0003;
const ALLOCATE_ERROR = 0x0113;

export class AllocateResponses {
  #first: Buffer | undefined;
  /** Counts the retransmissions of the first request whose error responses have not arrived yet. */
  #retransmissions = 0;
  #isAnswered = false;

  /** Must be called for each datagram that goes to the server. */
  onSent(datagram: Buffer): void {
    if (typeOf(datagram) !== ALLOCATE_REQUEST) return;
    if (this.#first === undefined) this.#first = datagram;
    else if (this.#first.equals(datagram)) this.#retransmissions += 1;
  }

  /** Returns true if this datagram from the server should be passed to the library. */
  accepts(datagram: Buffer): boolean {
    if (typeOf(datagram) !== ALLOCATE_ERROR) return true;
    if (this.#isAnswered && this.#retransmissions > 0) {
      this.#retransmissions -= 1;
      return false;
    }
    this.#isAnswered = true;
    return true;
  }
}

function typeOf(datagram: Buffer): number {
  return datagram.length < 2 ? 0 : datagram.readUInt16BE(0);
}
