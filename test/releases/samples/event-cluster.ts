import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Session, until } from '../session.ts';

/** The first release with events between services. */
export const eventsRelease = 'a5dd8dab';

/** The sample's cluster on NATS, in which `quay` emits events and `customs` consumes them. */
export class EventCluster {
  private readonly session: Session;

  constructor(session: Session) {
    this.session = session;
  }

  /** `directory` has the installed services. Without it, they are dropped. */
  async up(directory?: string): Promise<void> {
    const services = directory
      ? ['quay', 'customs'].map((name) => `--service=${join(directory, `${name}.mjs`)}`)
      : ['--reset=service'];
    const flags = `--bus nats --containers simulated --without dashboard,recorder,log-collector --owner ${process.pid}`;
    await this.orrery(`up ${flags}`, ...services);
  }

  orrery(line: string, ...rest: string[]): Promise<string> {
    return this.session.orrery(line, ...rest, '--name=port');
  }

  /** Resolves once the event is stored. The handler fails for 99 tons. */
  async emit(tons: number): Promise<void> {
    const name = `of-${tons}`;
    const landing = { apiVersion: 'example.org/v1', kind: 'Landing', metadata: { name }, spec: { tons } };
    writeFileSync(join(this.session.directory, 'landing.json'), JSON.stringify(landing));
    await until(() => this.kubectl('create --validate=false -f landing.json'));
    await until(() => this.kubectl(`get landing ${name} -o jsonpath={.status.isReported}`));
  }

  /** The session's own client may run under faketime. */
  kubectl(line: string, ...rest: string[]): Promise<string> {
    return this.session.run('kubectl', ['--kubeconfig=state/orrery/port/kubeconfig', ...line.split(' '), ...rest]);
  }

  async tonsIn(stream: string): Promise<number[]> {
    return (await this.orrery(`events events.${stream}`)).match(/(?<="tons":)\d+/g)?.map(Number) ?? [];
  }
}
