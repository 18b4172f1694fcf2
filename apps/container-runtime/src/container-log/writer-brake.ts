/** Output that waits for the log, above which the container is held back, and below which it goes on. */
const holdAboveBytes = 4 * 1024 * 1024;
const releaseBelowBytes = 1024 * 1024;

/** Holds a container back while it writes faster than its log is written, as a full pipe does. */
export class WriterBrake {
  /** `undefined`: an earlier service may have left it held. */
  private isHeld: boolean | undefined;

  constructor(private readonly hold: (isHeld: boolean) => Promise<void>) {}

  async adjust(backlogBytes: number): Promise<void> {
    const isHeld = backlogBytes > (this.isHeld ? releaseBelowBytes : holdAboveBytes);
    if (isHeld === this.isHeld) return;
    this.isHeld = isHeld;
    await this.hold(isHeld);
  }
}
