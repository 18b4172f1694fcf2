import type { PodFolders } from '../volumes/pod-folders.ts';
import type { VolumeDriver } from '../volumes/volume-driver.ts';

type Files = Pick<VolumeDriver, 'list' | 'readFile' | 'makeFolder' | 'writePayload'>;

const recordBytesMax = 1024 * 1024;

/** A value for some of the pods, by uid, that outlives the kubelet. It lies in the pod's folder and goes with it. */
export class PodRecords<T> extends Map<string, T> {
  constructor(
    private readonly files: Files,
    private readonly folders: PodFolders,
    private readonly subject: string,
  ) {
    super();
  }

  async load(): Promise<void> {
    for (const uid of await this.files.list(this.folders.pods())) {
      const value = await readRecord<T>(this.files, `${this.folders.pod(uid)}/${this.subject}`);
      if (value !== undefined) this.set(uid, value);
    }
  }

  async save(uid: string, value: T): Promise<void> {
    await writeRecord(this.files, `${this.folders.pod(uid)}/${this.subject}`, value);
    this.set(uid, value);
  }
}

/** Undefined also for the empty file that a loss of power leaves. */
export async function readRecord<T>(files: Files, folder: string): Promise<T | undefined> {
  const bytes = await files.readFile(`${folder}/record.json`, recordBytesMax);
  return bytes?.length ? JSON.parse(Buffer.from(bytes).toString('utf8')) : undefined;
}

/** Replaces the record at once. */
export async function writeRecord(files: Files, folder: string, value: unknown): Promise<void> {
  await files.makeFolder(folder);
  await files.writePayload(folder, [{ path: 'record.json', data: Buffer.from(JSON.stringify(value)), mode: 0o600 }]);
}
