import type { RoutedPort } from '@orrery/api/routing';
import { BatchLimit, familyOf } from '@orrery/packet-filter';
import type { DataPlane } from '../data-plane/data-plane.ts';
import { nftTable } from '../data-plane/kernel-names.ts';
import type { NodePrograms } from '../node-programs/node-programs.ts';
import { parseListing } from './nft-listing.ts';
import { NftTable } from './nft-table.ts';
import { commonObjects, type NftSettings, portObjects } from './nftables-rules.ts';

/** The mode `nftables`. */
export class NftablesPlane implements DataPlane {
  private readonly table: NftTable;
  private readonly limit = new BatchLimit();
  /** Whether the last commit has succeeded, so that the next one can build on it. */
  private isWritten = false;
  private isDoubted = false;

  constructor(
    private readonly programs: NodePrograms,
    private readonly settings: NftSettings,
  ) {
    this.table = new NftTable(nftTable(familyOf(settings.clusterCidr)));
    this.table.objects.set('', commonObjects(settings));
  }

  set(service: string, ports: readonly RoutedPort[]): void {
    this.table.objects.set(
      service,
      ports.flatMap((port) => portObjects(port, this.settings)),
    );
  }

  commit(): Promise<void> {
    return this.limit.fit(() => this.attempt());
  }

  doubt(): void {
    this.isDoubted = true;
  }

  private async attempt(): Promise<void> {
    const { table, programs, isWritten, isDoubted } = this;
    const { linesMax } = this.limit;
    const write = async (batches: string[][]) => {
      for (const commands of batches) await programs.feed(['nft', '-f', '-'], commands);
    };
    this.isWritten = false;
    this.isDoubted = false;
    if (isWritten) await write(table.update(linesMax));
    if (isDoubted || !isWritten) {
      // The listing fails where there is no table, which then counts as empty.
      const present = parseListing((await programs.attempt(['nft', `list table ${table.name}`])).stdout);
      if (!isWritten || !table.matches(present)) await write(table.rewrite(present, linesMax));
    }
    this.isWritten = true;
  }
}
