import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

/** An entry of an archive's `manifest.json`; paths begin at the archive's root. */
interface Listed {
  readonly Config: string;
  readonly RepoTags: readonly [string];
  readonly Layers: readonly string[];
}

interface Config {
  readonly Env: readonly string[];
  readonly Entrypoint: readonly string[];
  readonly User: string;
  readonly Labels: Readonly<Record<string, string>>;
}

/** Writes `PROGRAM.Dockerfile` for each image of an unpacked archive into `folder`, and beside them the layers that they add. */
export function writeDockerfiles(layout: string, folder: string): void {
  const read = (path: string) => JSON.parse(readFileSync(join(layout, path), 'utf8'));
  const layerFile = (path: string) => `layers/${basename(path).slice(0, 12)}.tar.gz`;
  const images: Listed[] = read('manifest.json');
  mkdirSync(join(folder, 'layers'), { recursive: true });
  for (const path of new Set(images.flatMap(({ Layers }) => Layers)))
    copyFileSync(join(layout, path), join(folder, layerFile(path)));
  for (const {
    Config,
    RepoTags: [reference],
    Layers,
  } of images) {
    const file = `${basename(reference).split(':')[0]}.Dockerfile`;
    const { Env, Entrypoint, User, Labels }: Config = read(Config).config;
    const lines = [
      `# docker build --file ${file} --tag ${reference} .`,
      'FROM scratch',
      ...Layers.map((path) => `ADD ${layerFile(path)} /`),
      ...Env.map((variable) => `ENV ${variable}`),
      ...Object.entries(Labels).map(([name, value]) => `LABEL ${name}=${JSON.stringify(value)}`),
      `USER ${User}`,
      `ENTRYPOINT ${JSON.stringify(Entrypoint)}`,
    ];
    writeFileSync(join(folder, file), `${lines.join('\n')}\n`);
  }
  process.stdout.write(`${new Set(images.map(({ Config }) => Config)).size} Dockerfiles in ${folder}\n`);
}
