/** @needs linux */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, jest } from '@jest/globals';
import { create, Explorer, operatorsDirectory } from '../explore/explorer.ts';

jest.setTimeout(400_000);

const user = new Explorer();
afterAll(() => user.leave());

const asSecondRelease = (script: string, ...args: string[]) =>
  user.run('sh', '-ec', `export ORRERY_COMPAT=0.2.0 KUBECONFIG=.orrery/kubeconfig\n${script}`, ...args);

it.each(['--bus memory', '--processes'])(
  'ORRERY_COMPAT=0.2.0 restores the Events and execs of that release, with %s [1 of modes] [needs kubectl, nats-server]',
  async (mode) => {
    const output = await asSecondRelease(`trap '"$ORRERY" down -n default >&2; rm -r .orrery' EXIT
      "$ORRERY" up ${mode} --containers simulated --port 0 --run-strict --without dashboard,recorder,log-collector >&2
      unset ORRERY_COMPAT
      kubectl run web --image web >&2
      kubectl wait --for=condition=Ready pod/web --timeout=120s >&2
      kubectl create job fetch --image busybox -- wget -qO- "$(kubectl get pod web -o jsonpath={.status.podIP}):80" >&2
      kubectl wait --for=condition=Complete job/fetch --timeout=120s >&2
      kubectl exec web -- pg_isready
      kubectl get events -o 'jsonpath={..reason}'`);
    expect(output).toContain('Started');
    expect(output).not.toMatch(/NotVerified|Simulated/);
  },
);

it('ORRERY_COMPAT=0.2.0 leaves the later checks out of a strict exploration, and says so', async () => {
  writeFileSync(join(user.home, 'steps.yaml'), JSON.stringify({ manifests: ['crd.yaml'], nodes: 0, steps: [create] }));
  const output = await asSecondRelease(
    '"$ORRERY" explore --steps steps.yaml --strict --only restart --containers auto --jobs 1 --requeue-wait 500ms --json -- "$0" "$1" shared-env',
    process.execPath,
    join(operatorsDirectory, 'publisher.mjs'),
  );
  expect(JSON.parse(output)).toMatchObject({
    verdict: 'passed',
    core: { gaps: [expect.stringContaining('ORRERY_COMPAT')] },
  });
});

it('ORRERY_COMPAT=0.2.0 reads no-break spaces as part of a key', async () => {
  const script = `{ cat crd.yaml; printf '\\302\\240\\302\\240note: pasted\\n'; } > pasted.yaml
    "$ORRERY" types pasted.yaml
    ! ORRERY_COMPAT= "$ORRERY" types pasted.yaml 2>&1`;
  expect(await asSecondRelease(script)).toMatch(/Note.*no-break space/s);
});
