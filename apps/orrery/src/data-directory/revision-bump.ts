/** Added to the revision by a restore and a reset of the quorum. Clients keep their certificates, and with them come back with later resource versions. */
export const bumpRevision = 1_000_000_000;
