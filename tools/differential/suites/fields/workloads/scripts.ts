import { readdirSync } from 'node:fs';
import { type ApiRequest, patchTypes } from '../../../run/api-connection.ts';
import type { Session } from '../../../run/session.ts';
import type { Script } from '../../../run/suite.ts';
import { particulars } from '../particulars.ts';
import { readDocuments } from '../samples.ts';

/** Requests to one path, each with a label. They are dry runs, unless `store` is set. */
interface Step {
  /** Relative to the script's namespace in the core group, unless it starts with a slash. */
  readonly path: string;
  readonly verb: 'create' | keyof typeof patchTypes;
  readonly store?: boolean;
  /** The status code that the first request gets once admission has seen the earlier steps. */
  readonly settlesAt?: number;
  readonly bodies: Readonly<Record<string, unknown>>;
}

/** Hand-picked sequences: one for each document of the YAML files in this directory. */
export function workloadScripts(): Script[] {
  return readdirSync(import.meta.dirname)
    .filter((file) => file.endsWith('.yaml'))
    .flatMap((file) => readDocuments(`workloads/${file}`))

    .map(({ name, steps }) => ({
      name: `workloads/${name}`,
      async run(session) {
        const own: Step[] = JSON.parse(JSON.stringify(steps).replaceAll('$NAMESPACE', session.namespace));
        for (const step of own) await runStep(step, session);
      },
    }));
}

async function runStep({ path, verb, store, settlesAt, bodies }: Step, session: Session): Promise<void> {
  const root = path.startsWith('/') ? '' : `/api/v1/namespaces/${session.namespace}/`;
  const request: ApiRequest = {
    ...(verb === 'create' ? { method: 'POST' } : { method: 'PATCH', contentType: patchTypes[verb] }),
    path: `${root}${path}?fieldManager=user${store ? '' : '&dryRun=All'}`,
  };
  if (settlesAt) await session.until({ ...request, body: Object.values(bodies)[0] }, ({ code }) => code === settlesAt);
  for (const [label, body] of Object.entries(bodies))
    await session.check(label, { ...request, body, mask: particulars.Pod?.mask });
}
