/** Serves its host name at `/`, and the client's address at `/cgi-bin/client`, on two ports; over IPv6 on 8086. */
const server = `mkdir -p /www/cgi-bin; hostname | tee /www/index.html
printf '#!/bin/sh\\necho\\necho $REMOTE_ADDR\\n' > /www/cgi-bin/client; chmod +x /www/cgi-bin/client
httpd -p 0.0.0.0:8081 -h /www
httpd -p '[::]:8086' -h /www
exec httpd -f -p 0.0.0.0:8080 -h /www`;

/** A web server on a node, with the label `app: NAME`. */
export function webPod(name: string, nodeName: string, spec: object = {}, container: object = {}): object {
  const web = {
    name: 'web',
    image: 'orrery.local/hello:1',
    command: ['sh', '-c', server],
    ports: [{ name: 'http', containerPort: 8080 }],
    readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1, timeoutSeconds: 5 },
    ...container,
  };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: name } },
    spec: { nodeName, terminationGracePeriodSeconds: 0, containers: [web], ...spec },
  };
}

/** A service for the pod `app`, at 10.96.0.`number` and on the node port 30000 + `number`. */
export function webService(name: string, app: string, number: number, spec: object = {}): object {
  const ports = [{ name: 'http', port: 80, targetPort: 8080, nodePort: 30_000 + number }];
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name },
    spec: { type: 'NodePort', clusterIP: `10.96.0.${number}`, selector: { app }, ports, ...spec },
  };
}
