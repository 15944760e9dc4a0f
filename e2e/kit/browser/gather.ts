// Runs in a page, so it cannot use anything outside of the function.

/** Resolves to the public addresses that a connection learns from these STUN servers, as `address port`. */
export async function gatherReflexive(urls: readonly string[]): Promise<string[]> {
  const connection = new RTCPeerConnection({ iceServers: [{ urls: [...urls] }] });
  connection.createDataChannel('gather');
  const learned: string[] = [];
  const complete = new Promise<void>((resolve) => {
    connection.onicecandidate = ({ candidate }) => {
      if (candidate === null) resolve();
      else if (candidate.type === 'srflx') learned.push(`${candidate.address} ${candidate.port}`);
    };
  });
  await connection.setLocalDescription();
  await complete;
  connection.close();
  return learned;
}
