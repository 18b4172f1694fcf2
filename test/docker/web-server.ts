import type { DockerEngine } from './docker-engine.ts';

export const webImage = 'localhost/web:1';

/** A pod that serves its volume on port 80 of its node. It writes `first` into the file `note` there, if that is missing. */
export const webPod = JSON.stringify({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web' },
  spec: {
    terminationGracePeriodSeconds: 1,
    containers: [
      {
        name: 'web',
        image: webImage,
        imagePullPolicy: 'Never',
        command: ['sh', '-c', '[ -e /www/note ] || echo first > /www/note; echo serving; exec httpd -f -h /www'],
        ports: [{ containerPort: 80, hostPort: 80 }],
        readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 },
        volumeMounts: [{ name: 'www', mountPath: '/www' }],
      },
    ],
    volumes: [{ name: 'www', emptyDir: {} }],
  },
});

/** Gives the engine `webImage`, a busybox. */
export async function importWebImage({ host }: DockerEngine): Promise<void> {
  await host.shell(
    `mkdir -p ~/web/bin; cd ~/web/bin; cp "$(command -v busybox)" .
    for name in cat httpd sh; do ln -s busybox $name; done
    tar -cC .. bin | docker import --change='ENV PATH=/bin' - "$1"`,
    webImage,
  );
}
