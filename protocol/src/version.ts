// Defines the version of the program and the versions of its protocols.

/** The program's version, as in package.json. Devices report their version to each other. */
export const VERSION = '0.5.0';
/** The version of the frames between client and node. A client disconnects from a node whose `hello` has another version. */
export const WIRE_VERSION = 2;
/**
 * The newest cluster version that this release knows. Each cluster version adds statements and Raft commands. A cluster
 * accepts only those up to its own version, which rises when its nodes are upgraded. The first release has cluster
 * version 1.
 */
export const CLUSTER_VERSION = 4;
/**
 * The version of the frames between peers, which is sent in the first control frame. Devices refuse peers of another
 * version. Releases up to 0.5.0 accept 1 and 2.
 */
export const CHANNEL_VERSION = 3;
