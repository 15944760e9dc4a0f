/** The version of the program, as in package.json. Devices name it to each other. */
export const VERSION = '0.5.0';
/** The version of the frames between client and node. A client leaves a node whose hello has another. */
export const WIRE_VERSION = 2;
/**
 * The newest level that this version knows. A level stands for the statements and Raft commands that came with it. A
 * cluster accepts those of its own level, which rises when its nodes are upgraded. 1 is the first release.
 */
export const CLUSTER_VERSION = 4;
/**
 * Version of the frames between peers, shown in the first control frame. Devices refuse peers of another version. Releases
 * up to 0.5.0 accept 1 and 2.
 */
export const CHANNEL_VERSION = 3;
