apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      securityContext: {runAsUser: 999, runAsGroup: 999, fsGroup: 999, fsGroupChangePolicy: OnRootMismatch}
      containers:
        - name: postgres
          image: localhost/shop:dev
          command:
            - sh
            - -ec
            - |
              if [ ! -s "$PGDATA/PG_VERSION" ]; then
                initdb --auth=trust --no-locale --no-sync
                echo 'host all all all trust' >> "$PGDATA/pg_hba.conf"
              fi
              exec postgres --listen_addresses='*' --unix_socket_directories=
          env: [{name: PGDATA, value: /data/db}, {name: PGHOST, value: 127.0.0.1}]
          readinessProbe: {exec: {command: [pg_isready]}, periodSeconds: 1, timeoutSeconds: 5}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec: {selector: {app: db}, ports: [{port: 5432}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      securityContext: {runAsUser: 999, runAsGroup: 999}
      initContainers:
        - name: migrate
          image: localhost/shop:dev
          command: [sh, -ec, 'until pg_isready --timeout=1; do sleep 0.2; done; psql -v ON_ERROR_STOP=1 -f /shop/migrate.sql']
          env: [{name: PGHOST, value: db}]
      containers:
        - name: shop
          image: localhost/shop:dev
          command: [busybox, httpd, -f, -p, '8080', -h, /shop]
          env: [{name: PGHOST, value: db}]
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {tcpSocket: {port: http}, periodSeconds: 1}
---
apiVersion: v1
kind: Service
metadata: {name: shop}
spec: {selector: {app: shop}, ports: [{port: 80, targetPort: http}]}
