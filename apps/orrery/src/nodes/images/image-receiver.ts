import { clusterLayout } from '@orrery/cluster/basics';
import { importArchive, LoadedImages } from '@orrery/container-runtime';
import { Turns } from '@orrery/runtime';
import { type ImageChange, ImageLedger } from './image-ledger.driver.ts';
import type { HostImages } from './share-images.ts';

/** Applies the loads and removals that servers send to this host, one at a time: several servers may send the same. */
export class ImageReceiver {
  private readonly ledger: ImageLedger;
  private readonly archives: string;
  private readonly turns = new Turns();

  /** `onChange` updates the container runtime. */
  constructor(
    root: string,
    private readonly onChange: (change: ImageChange) => Promise<void>,
  ) {
    this.ledger = new ImageLedger(root);
    this.archives = clusterLayout(root).archives;
  }

  async state(): Promise<HostImages> {
    return { architecture: process.arch, changes: [...(await this.ledger.changes()).values()] };
  }

  receive(change: ImageChange, archive: AsyncIterable<Uint8Array> | undefined): Promise<void> {
    return this.turns.take('', () => this.apply(change, archive));
  }

  private async apply(change: ImageChange, content: AsyncIterable<Uint8Array> | undefined): Promise<void> {
    const { reference, at, isRemoved } = change;
    const known = (await this.ledger.changes()).get(reference) ?? { reference, at: 0, isRemoved: true };
    if (known.at >= at) return;
    // Without an entry, the copy would pass for a new load if this is interrupted.
    await this.ledger.write(known);
    if (isRemoved) await new LoadedImages(this.archives).remove(reference);
    else if (content) await importArchive({ name: reference, content }, this.archives);
    await this.ledger.write(change);
    await this.onChange(change);
  }
}
