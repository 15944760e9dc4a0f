// The WebAuthn relying party: the checks of clients' proofs before a node answers or submits a command. It reads users and pools through
// callbacks, and has no side effects.

export { refuseForeignOrigin } from './authentication/foreign-origin.ts';
export {
  type EnrolmentPorts,
  type EnrolmentRequest,
  verifyEnrolment,
} from './authentication/verify-enrolment.ts';
export {
  type AdmissionPorts,
  type AdmissionRequest,
  type Admitted,
  checkAdmission,
  type FirstAdmin,
  firstAdminTokenHash,
} from './registration/check-admission.ts';
export {
  type RegistrationRequest,
  verifyRegistration,
} from './registration/verify-registration.ts';
export type { RelyingParty, VerifyChecks } from './relying-party.ts';
export {
  createSignatureVerifier,
  type SignatureVerifierOptions,
} from './signatures/create-signature-verifier.ts';
export type { Socket } from './sockets/socket.ts';
export { type InviteProofRequest, verifyInviteProof } from './sockets/verify-invite-proof.ts';
export { type PaperProofRequest, verifyPaperProof } from './sockets/verify-paper-proof.ts';
export { type SocketProofRequest, verifySocketProof } from './sockets/verify-socket-proof.ts';
