# Written by `npm run manifests` from libs/deploy.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: orrery
  labels:
    app.kubernetes.io/part-of: orrery
spec:
  groups:
    - name: orrery-control-plane
      rules:
        - alert: OrreryAPIServerDown
          expr: max by (cluster) (up{orrery_service="apiserver"}) == 0
          for: 15s
          labels:
            severity: critical
          annotations:
            summary: No apiserver instance is up in {{ $labels.cluster }}.
            description: All API requests fail. Check "orrery status" and "orrery logs apiserver".
        - alert: OrrerySchedulerDown
          expr: max by (cluster) (up{orrery_service="scheduler"}) == 0
          for: 15s
          labels:
            severity: critical
          annotations:
            summary: No scheduler instance is up in {{ $labels.cluster }}.
            description: New pods stay Pending. Check "orrery status" and "orrery logs scheduler".
        - alert: OrreryControllerManagerDown
          expr: max by (cluster) (up{orrery_service="controller-manager"}) == 0
          for: 15s
          labels:
            severity: critical
          annotations:
            summary: No controller-manager instance is up in {{ $labels.cluster }}.
            description: Workloads are not reconciled. Check "orrery status" and "orrery logs controller-manager".
        - alert: OrreryInstanceDown
          expr: max by (cluster, instance) (up{orrery_service!=""}) == 0
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} cannot be scraped."
            description: It is stopped, frozen, or disconnected from the bus. Check "orrery status".
        - alert: OrreryInstanceUnhealthy
          expr: min by (cluster, instance) (orrery_service_healthy{orrery_service!=""}) == 0
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} fails a health check."
            description: orrery_service_check_healthy names the check, and "orrery status" gives the reason.
        - alert: OrreryInstanceCrashLooping
          expr: max by (cluster, unit) (increase(orrery_launcher_restarts_total{orrery_service="launcher"}[10m])) > 3
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.unit }} has restarted more than 3 times in 10 minutes."
            description: Check "orrery logs {{ $labels.unit }}".
        - alert: OrreryAPIErrorsHigh
          expr: sum by (cluster) (rate(apiserver_request_total{orrery_service="apiserver", code=~"5.."}[5m])) / sum by (cluster) (rate(apiserver_request_total{orrery_service="apiserver"}[5m])) > 0.05
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: More than 5 % of API requests fail with 5xx in {{ $labels.cluster }}.
            description: Check storage, admission webhooks and aggregated APIs.
        - alert: OrreryAPILatencyHigh
          expr: histogram_quantile(0.99, sum by (cluster, verb, le) (rate(apiserver_request_duration_seconds_bucket{orrery_service="apiserver", verb!~"LIST|WATCH|CONNECT"}[5m]))) > 1
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The p99 latency of {{ $labels.verb }} requests is above 1 s.
            description: Check WAL fsync latency, admission webhooks and CPU.
        - alert: OrreryPodsUnschedulable
          expr: max by (cluster) (scheduler_pending_pods{orrery_service="scheduler", queue="unschedulable"}) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: Pods have fitted no node for 15 minutes in {{ $labels.cluster }}.
            description: Check "kubectl get events -A --field-selector reason=FailedScheduling".
        - alert: OrreryControllerBacklog
          expr: max by (cluster, name) (workqueue_depth{orrery_service="controller-manager"}) > 100
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The work queue {{ $labels.name }} holds more than 100 keys.
            description: The controller does not keep up. Check API latency and "orrery logs controller-manager".
    - name: orrery-bus
      rules:
        - alert: OrreryNATSDown
          expr: count by (cluster) (up{orrery_service="nats"} == 0) >= count by (cluster) (up{orrery_service="nats"}) / 2
          for: 15s
          labels:
            severity: critical
          annotations:
            summary: NATS has no majority of its servers in {{ $labels.cluster }}.
            description: The registry log is unavailable. Check "orrery status" and the free disk space.
        - alert: OrreryJetStreamDisabled
          expr: max by (cluster, instance) (jetstream_server_jetstream_disabled{orrery_service="nats"}) == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.instance }} has disabled JetStream."
            description: NATS does so when its disk is full. Free space, and restart the server.
        - alert: OrreryNATSSlowConsumers
          expr: max by (cluster, instance) (increase(gnatsd_varz_slow_consumers{orrery_service="nats"}[10m])) > 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} has disconnected clients that read too slowly."
            description: A service is frozen or short of CPU. orrery_bus_reconnects_total shows which.
        - alert: OrreryBusRequestsFailing
          expr: sum by (cluster, topic) (rate(orrery_bus_requests_total{orrery_service!="", result=~"timeout|no_responder|error"}[5m])) / sum by (cluster, topic) (rate(orrery_bus_requests_total{orrery_service!=""}[5m])) > 0.05
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: More than 5 % of bus requests on {{ $labels.topic }} get no response.
            description: The responding service or NATS is down or overloaded. Check "orrery status".
        - alert: OrreryConsumerLagging
          expr: max by (cluster, instance) (orrery_registry_log_consumed_revision{orrery_service!=""}) < on (cluster) group_left () max by (cluster) (orrery_registry_log_appended_revision{orrery_service!=""} offset 2m)
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.instance }} is more than 2 minutes behind the registry log."
            description: It acts on stale objects. Check NATS and the LAG column of "orrery status".
    - name: orrery-storage
      rules:
        - alert: OrreryStorageQuorumLost
          expr: count by (cluster) (up{orrery_service="storage"} == 0) >= count by (cluster) (up{orrery_service="storage"}) / 2
          for: 15s
          labels:
            severity: critical
          annotations:
            summary: Storage has no majority of its members in {{ $labels.cluster }}.
            description: All writes fail. Check "orrery status" and "orrery logs storage".
        - alert: OrreryStorageNoLeader
          expr: min by (cluster, instance) (etcd_server_has_leader{orrery_service="storage"}) == 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.instance }} has no Raft leader."
            description: It cannot reach a majority of the members. Check them, and NATS.
        - alert: OrreryStorageLeaderFlapping
          expr: max by (cluster) (increase(etcd_server_leader_changes_seen_total{orrery_service="storage"}[10m])) > 4
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: Storage has had more than 4 leaders in 10 minutes in {{ $labels.cluster }}.
            description: Heartbeats are late. Check CPU, WAL fsync latency and NATS.
        - alert: OrreryStorageFsyncSlow
          expr: histogram_quantile(0.99, sum by (cluster, instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{orrery_service="storage"}[5m]))) > 0.25
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The p99 latency of WAL fsyncs on {{ $labels.instance }} is above 250 ms.
            description: Every write waits for them. Move the data directory to a faster disk.
        - alert: OrreryStorageNearQuota
          expr: max by (cluster, instance) (etcd_mvcc_db_total_size_in_bytes{orrery_service="storage"} / etcd_server_quota_backend_bytes{orrery_service="storage"}) > 0.8
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} uses more than 80 % of its quota."
            description: Writes fail at the quota. apiserver_storage_objects shows the most numerous resources.
    - name: orrery-nodes
      rules:
        - alert: OrreryKubeletDown
          expr: max by (cluster, node) (up{orrery_service="kubelet"}) == 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: The kubelet of {{ $labels.node }} is down.
            description: The node becomes NotReady, and its pods are evicted. Check "orrery logs kubelet".
        - alert: OrreryRuntimeErrorsHigh
          expr: sum by (cluster, node) (rate(kubelet_runtime_operations_errors_total{orrery_service="kubelet"}[5m])) / sum by (cluster, node) (rate(kubelet_runtime_operations_total{orrery_service="kubelet"}[5m])) > 0.2
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: More than 20 % of CRI calls fail on {{ $labels.node }}.
            description: Check the events of its pods, and "orrery logs container-runtime".
        - alert: OrreryNodeMemoryHigh
          expr: max by (cluster, node) (node_memory_working_set_bytes{orrery_service="kubelet"}) / max by (cluster, node) (machine_memory_bytes{orrery_service="kubelet"}) > 0.9
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.node }} uses more than 90 % of its memory."
            description: The kubelet evicts pods when memory runs out. Check "kubectl top pods -A".
        - alert: OrreryVolumeAlmostFull
          expr: min by (cluster, namespace, persistentvolumeclaim) (kubelet_volume_stats_available_bytes{orrery_service="kubelet"} / kubelet_volume_stats_capacity_bytes{orrery_service="kubelet"}) < 0.1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The PVC {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} has less than 10 % free.
            description: Expand it, or delete data.
        - alert: OrreryLogsDropped
          expr: sum by (cluster, node, destination) (increase(orrery_log_collector_records_dropped_total{orrery_service="log-collector"}[10m])) > 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: Log records of {{ $labels.node }} for {{ $labels.destination }} were dropped.
            description: The destination rejected them, or the buffer was full. Check "orrery logs log-collector".
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: orrery-control-plane-board
  labels:
    app.kubernetes.io/part-of: orrery
    grafana_dashboard: "1"
data:
  orrery-control-plane.json: |
    {
      "uid": "orrery-control-plane",
      "title": "Orrery / Control plane",
      "tags": [
        "orrery"
      ],
      "schemaVersion": 39,
      "editable": false,
      "graphTooltip": 1,
      "refresh": "10s",
      "time": {
        "from": "now-30m",
        "to": "now"
      },
      "links": [
        {
          "type": "dashboards",
          "title": "Orrery",
          "tags": [
            "orrery"
          ],
          "includeVars": true,
          "keepTime": true
        }
      ],
      "templating": {
        "list": [
          {
            "name": "datasource",
            "label": "Data source",
            "type": "datasource",
            "query": "prometheus",
            "refresh": 1
          },
          {
            "name": "cluster",
            "label": "Cluster",
            "type": "query",
            "datasource": {
              "type": "prometheus",
              "uid": "$datasource"
            },
            "query": "label_values(up{orrery_service!=\"\"}, cluster)",
            "refresh": 2,
            "sort": 1
          }
        ]
      },
      "panels": [
        {
          "id": 1,
          "type": "row",
          "title": "Instances",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 0,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 2,
          "type": "stat",
          "title": "Up",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "colorMode": "none",
            "textMode": "value_and_name",
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(up{cluster=\"$cluster\", orrery_service=\"apiserver\"})",
              "legendFormat": "API servers"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(up{cluster=\"$cluster\", orrery_service=\"scheduler\"})",
              "legendFormat": "schedulers"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(up{cluster=\"$cluster\", orrery_service=\"controller-manager\"})",
              "legendFormat": "controller managers"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 1,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 3,
          "type": "timeseries",
          "title": "Healthy",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (orrery_service) (orrery_service_healthy{cluster=\"$cluster\", orrery_service!=\"\"})",
              "legendFormat": "{{orrery_service}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 1,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 4,
          "type": "timeseries",
          "title": "Leaders",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "max by (instance) (leader_election_master_status{cluster=\"$cluster\", orrery_service!=\"\"})",
              "legendFormat": "{{instance}}"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 1,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 5,
          "type": "row",
          "title": "API server",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 9,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 6,
          "type": "timeseries",
          "title": "Requests by code",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (code) (rate(apiserver_request_total{cluster=\"$cluster\", orrery_service=\"apiserver\"}[$__rate_interval]))",
              "legendFormat": "{{code}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 10,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 7,
          "type": "timeseries",
          "title": "Latency by verb, p99",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (verb, le) (rate(apiserver_request_duration_seconds_bucket{cluster=\"$cluster\", orrery_service=\"apiserver\", verb!~\"WATCH|CONNECT\"}[$__rate_interval])))",
              "legendFormat": "{{verb}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 10,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 8,
          "type": "timeseries",
          "title": "Requests in flight",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (request_kind) (apiserver_current_inflight_requests{cluster=\"$cluster\", orrery_service=\"apiserver\"})",
              "legendFormat": "{{request_kind}}"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 10,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 9,
          "type": "timeseries",
          "title": "Busiest resources",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "topk(10, sum by (verb, resource) (rate(apiserver_request_total{cluster=\"$cluster\", orrery_service=\"apiserver\"}[$__rate_interval])))",
              "legendFormat": "{{verb}} {{resource}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 18,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 10,
          "type": "timeseries",
          "title": "Most numerous objects",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "topk(10, max by (resource) (apiserver_storage_objects{cluster=\"$cluster\", orrery_service=\"apiserver\"}))",
              "legendFormat": "{{resource}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 18,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 11,
          "type": "timeseries",
          "title": "Requests by component",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (orrery_service) (rate(rest_client_requests_total{cluster=\"$cluster\", orrery_service!=\"\"}[$__rate_interval]))",
              "legendFormat": "{{orrery_service}}"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 18,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 12,
          "type": "row",
          "title": "Scheduler",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 26,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 13,
          "type": "timeseries",
          "title": "Attempts",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (result) (rate(scheduler_schedule_attempts_total{cluster=\"$cluster\", orrery_service=\"scheduler\"}[$__rate_interval]))",
              "legendFormat": "{{result}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 27,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 14,
          "type": "timeseries",
          "title": "Attempt latency",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.5, sum by (le) (rate(scheduler_scheduling_attempt_duration_seconds_bucket{cluster=\"$cluster\", orrery_service=\"scheduler\"}[$__rate_interval])))",
              "legendFormat": "p50"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (le) (rate(scheduler_scheduling_attempt_duration_seconds_bucket{cluster=\"$cluster\", orrery_service=\"scheduler\"}[$__rate_interval])))",
              "legendFormat": "p99"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 27,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 15,
          "type": "timeseries",
          "title": "Pending pods",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "max by (queue) (scheduler_pending_pods{cluster=\"$cluster\", orrery_service=\"scheduler\"})",
              "legendFormat": "{{queue}}"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 27,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 16,
          "type": "row",
          "title": "Controllers",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 35,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 17,
          "type": "timeseries",
          "title": "Deepest queues",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "topk(10, sum by (name) (workqueue_depth{cluster=\"$cluster\", orrery_service=\"controller-manager\"}))",
              "legendFormat": "{{name}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 36,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 18,
          "type": "timeseries",
          "title": "Busiest queues",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "topk(10, sum by (name) (rate(workqueue_adds_total{cluster=\"$cluster\", orrery_service=\"controller-manager\"}[$__rate_interval])))",
              "legendFormat": "{{name}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 36,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 19,
          "type": "timeseries",
          "title": "Waiting and reconciling, p99",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (le) (rate(workqueue_queue_duration_seconds_bucket{cluster=\"$cluster\", orrery_service=\"controller-manager\"}[$__rate_interval])))",
              "legendFormat": "waiting"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (le) (rate(workqueue_work_duration_seconds_bucket{cluster=\"$cluster\", orrery_service=\"controller-manager\"}[$__rate_interval])))",
              "legendFormat": "reconciling"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 36,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 20,
          "type": "row",
          "title": "Processes (services that share one show the same values)",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 44,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 21,
          "type": "timeseries",
          "title": "CPU",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "topk(15, sum by (instance) (rate(process_cpu_seconds_total{cluster=\"$cluster\", orrery_service!=\"\"}[$__rate_interval])))",
              "legendFormat": "{{instance}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 45,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 22,
          "type": "timeseries",
          "title": "Resident memory",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "topk(15, process_resident_memory_bytes{cluster=\"$cluster\", orrery_service!=\"\"})",
              "legendFormat": "{{instance}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 45,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 23,
          "type": "timeseries",
          "title": "Uptime, youngest",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "bottomk(15, time() - process_start_time_seconds{cluster=\"$cluster\", orrery_service!=\"\"})",
              "legendFormat": "{{instance}}"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 45,
            "w": 8,
            "h": 8
          }
        }
      ]
    }
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: orrery-bus-board
  labels:
    app.kubernetes.io/part-of: orrery
    grafana_dashboard: "1"
data:
  orrery-bus.json: |
    {
      "uid": "orrery-bus",
      "title": "Orrery / Bus",
      "tags": [
        "orrery"
      ],
      "schemaVersion": 39,
      "editable": false,
      "graphTooltip": 1,
      "refresh": "10s",
      "time": {
        "from": "now-30m",
        "to": "now"
      },
      "links": [
        {
          "type": "dashboards",
          "title": "Orrery",
          "tags": [
            "orrery"
          ],
          "includeVars": true,
          "keepTime": true
        }
      ],
      "templating": {
        "list": [
          {
            "name": "datasource",
            "label": "Data source",
            "type": "datasource",
            "query": "prometheus",
            "refresh": 1
          },
          {
            "name": "cluster",
            "label": "Cluster",
            "type": "query",
            "datasource": {
              "type": "prometheus",
              "uid": "$datasource"
            },
            "query": "label_values(up{orrery_service!=\"\"}, cluster)",
            "refresh": 2,
            "sort": 1
          }
        ]
      },
      "panels": [
        {
          "id": 1,
          "type": "row",
          "title": "Requests",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 0,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 2,
          "type": "timeseries",
          "title": "By topic and result",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (topic, result) (rate(orrery_bus_requests_total{cluster=\"$cluster\", orrery_service!=\"\"}[$__rate_interval]))",
              "legendFormat": "{{topic}} {{result}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 1,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 3,
          "type": "timeseries",
          "title": "By service",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (orrery_service) (rate(orrery_bus_requests_total{cluster=\"$cluster\", orrery_service!=\"\"}[$__rate_interval]))",
              "legendFormat": "{{orrery_service}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 1,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 4,
          "type": "timeseries",
          "title": "Latency, p99",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (topic, le) (rate(orrery_bus_request_duration_seconds_bucket{cluster=\"$cluster\", orrery_service!=\"\"}[$__rate_interval])))",
              "legendFormat": "{{topic}}"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 1,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 5,
          "type": "row",
          "title": "Registry log",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 9,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 6,
          "type": "timeseries",
          "title": "Entries",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (cluster) (rate(orrery_registry_log_appended_entries_total{cluster=\"$cluster\", orrery_service!=\"\"}[$__rate_interval]))",
              "legendFormat": "appended"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (cluster) (rate(orrery_registry_log_consumed_entries_total{cluster=\"$cluster\", orrery_service!=\"\"}[$__rate_interval]))",
              "legendFormat": "consumed"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 10,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 7,
          "type": "timeseries",
          "title": "Consumer lag in revisions, including scrape skew",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "topk(10, clamp_min(scalar(max(orrery_registry_log_appended_revision{cluster=\"$cluster\", orrery_service!=\"\"})) - orrery_registry_log_consumed_revision{cluster=\"$cluster\", orrery_service!=\"\"}, 0))",
              "legendFormat": "{{instance}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 10,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 8,
          "type": "timeseries",
          "title": "Commit to consumer",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.5, sum by (le) (rate(orrery_registry_log_delivery_duration_seconds_bucket{cluster=\"$cluster\", orrery_service!=\"\"}[$__rate_interval])))",
              "legendFormat": "p50"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (le) (rate(orrery_registry_log_delivery_duration_seconds_bucket{cluster=\"$cluster\", orrery_service!=\"\"}[$__rate_interval])))",
              "legendFormat": "p99"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 10,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 9,
          "type": "row",
          "title": "NATS",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 18,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 10,
          "type": "timeseries",
          "title": "Messages",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0,
              "noValue": "Needs NATS"
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (instance) (rate(gnatsd_varz_in_msgs{cluster=\"$cluster\", orrery_service=\"nats\"}[$__rate_interval]))",
              "legendFormat": "{{instance}} in"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (instance) (rate(gnatsd_varz_out_msgs{cluster=\"$cluster\", orrery_service=\"nats\"}[$__rate_interval]))",
              "legendFormat": "{{instance}} out"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 19,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 11,
          "type": "timeseries",
          "title": "Traffic",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "Bps",
              "min": 0,
              "noValue": "Needs NATS"
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (instance) (rate(gnatsd_varz_in_bytes{cluster=\"$cluster\", orrery_service=\"nats\"}[$__rate_interval]))",
              "legendFormat": "{{instance}} in"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (instance) (rate(gnatsd_varz_out_bytes{cluster=\"$cluster\", orrery_service=\"nats\"}[$__rate_interval]))",
              "legendFormat": "{{instance}} out"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 19,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 12,
          "type": "timeseries",
          "title": "Connections",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "noValue": "Needs NATS"
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "gnatsd_varz_connections{cluster=\"$cluster\", orrery_service=\"nats\"}",
              "legendFormat": "{{instance}} clients"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "gnatsd_varz_routes{cluster=\"$cluster\", orrery_service=\"nats\"}",
              "legendFormat": "{{instance}} routes"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "gnatsd_varz_slow_consumers{cluster=\"$cluster\", orrery_service=\"nats\"}",
              "legendFormat": "{{instance}} slow consumers, total"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 19,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 13,
          "type": "timeseries",
          "title": "Memory",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "noValue": "Needs NATS"
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "gnatsd_varz_mem{cluster=\"$cluster\", orrery_service=\"nats\"}",
              "legendFormat": "{{instance}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 27,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 14,
          "type": "timeseries",
          "title": "Stream size",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "noValue": "Needs NATS"
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (instance) (jetstream_stream_total_bytes{cluster=\"$cluster\", orrery_service=\"nats\"})",
              "legendFormat": "{{instance}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 27,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 15,
          "type": "timeseries",
          "title": "JetStream consumers",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "noValue": "Needs NATS"
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "max(jetstream_stream_consumer_count{cluster=\"$cluster\", orrery_service=\"nats\"})",
              "legendFormat": "consumers"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "max(jetstream_consumer_num_pending{cluster=\"$cluster\", orrery_service=\"nats\"}) or max(jetstream_stream_consumer_count{cluster=\"$cluster\", orrery_service=\"nats\"}) == 0",
              "legendFormat": "longest backlog"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 27,
            "w": 8,
            "h": 8
          }
        }
      ]
    }
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: orrery-storage-board
  labels:
    app.kubernetes.io/part-of: orrery
    grafana_dashboard: "1"
data:
  orrery-storage.json: |
    {
      "uid": "orrery-storage",
      "title": "Orrery / Storage",
      "tags": [
        "orrery"
      ],
      "schemaVersion": 39,
      "editable": false,
      "graphTooltip": 1,
      "refresh": "10s",
      "time": {
        "from": "now-30m",
        "to": "now"
      },
      "links": [
        {
          "type": "dashboards",
          "title": "Orrery",
          "tags": [
            "orrery"
          ],
          "includeVars": true,
          "keepTime": true
        }
      ],
      "templating": {
        "list": [
          {
            "name": "datasource",
            "label": "Data source",
            "type": "datasource",
            "query": "prometheus",
            "refresh": 1
          },
          {
            "name": "cluster",
            "label": "Cluster",
            "type": "query",
            "datasource": {
              "type": "prometheus",
              "uid": "$datasource"
            },
            "query": "label_values(up{orrery_service!=\"\"}, cluster)",
            "refresh": 2,
            "sort": 1
          }
        ]
      },
      "panels": [
        {
          "id": 1,
          "type": "row",
          "title": "Raft",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 0,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 2,
          "type": "stat",
          "title": "Members",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "colorMode": "none",
            "textMode": "value_and_name",
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(up{cluster=\"$cluster\", orrery_service=\"storage\"})",
              "legendFormat": "up"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(etcd_server_has_leader{cluster=\"$cluster\", orrery_service=\"storage\"})",
              "legendFormat": "with a leader"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "max(etcd_server_leader_changes_seen_total{cluster=\"$cluster\", orrery_service=\"storage\"})",
              "legendFormat": "leader changes"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 1,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 3,
          "type": "timeseries",
          "title": "Leader",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "etcd_server_is_leader{cluster=\"$cluster\", orrery_service=\"storage\"}",
              "legendFormat": "{{instance}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 1,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 4,
          "type": "timeseries",
          "title": "Proposals",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (instance) (rate(etcd_server_proposals_committed_total{cluster=\"$cluster\", orrery_service=\"storage\"}[$__rate_interval]))",
              "legendFormat": "{{instance}} committed"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (instance) (rate(etcd_server_proposals_failed_total{cluster=\"$cluster\", orrery_service=\"storage\"}[$__rate_interval]))",
              "legendFormat": "{{instance}} failed"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 1,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 5,
          "type": "timeseries",
          "title": "Pending proposals",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "etcd_server_proposals_pending{cluster=\"$cluster\", orrery_service=\"storage\"}",
              "legendFormat": "{{instance}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 9,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 6,
          "type": "timeseries",
          "title": "Peer traffic",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "Bps",
              "min": 0,
              "noValue": "Needs several storage members"
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (instance) (rate(etcd_network_peer_sent_bytes_total{cluster=\"$cluster\", orrery_service=\"storage\"}[$__rate_interval]))",
              "legendFormat": "from {{instance}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 9,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 7,
          "type": "timeseries",
          "title": "Peer round trip, p99",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "noValue": "Needs several storage members"
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (To, le) (rate(etcd_network_peer_round_trip_time_seconds_bucket{cluster=\"$cluster\", orrery_service=\"storage\"}[$__rate_interval])))",
              "legendFormat": "to {{To}}"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 9,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 8,
          "type": "row",
          "title": "Data",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 17,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 9,
          "type": "timeseries",
          "title": "WAL fsync, p99",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{cluster=\"$cluster\", orrery_service=\"storage\"}[$__rate_interval])))",
              "legendFormat": "{{instance}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 18,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 10,
          "type": "timeseries",
          "title": "Size",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "etcd_mvcc_db_total_size_in_bytes{cluster=\"$cluster\", orrery_service=\"storage\"}",
              "legendFormat": "{{instance}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 18,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 11,
          "type": "timeseries",
          "title": "Keys and revisions",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "max(etcd_debugging_mvcc_keys_total{cluster=\"$cluster\", orrery_service=\"storage\"})",
              "legendFormat": "keys"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "max(etcd_debugging_mvcc_current_revision{cluster=\"$cluster\", orrery_service=\"storage\"} - etcd_debugging_mvcc_compact_revision{cluster=\"$cluster\", orrery_service=\"storage\"})",
              "legendFormat": "revisions since compaction"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 18,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 12,
          "type": "row",
          "title": "Requests",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 26,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 13,
          "type": "timeseries",
          "title": "By method and code",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (grpc_method, grpc_code) (rate(grpc_server_handled_total{cluster=\"$cluster\", orrery_service=\"storage\"}[$__rate_interval])) > 0",
              "legendFormat": "{{grpc_method}} {{grpc_code}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 27,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 14,
          "type": "timeseries",
          "title": "Latency in storage, p99",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (grpc_method, le) (rate(grpc_server_handling_seconds_bucket{cluster=\"$cluster\", orrery_service=\"storage\"}[$__rate_interval])))",
              "legendFormat": "{{grpc_method}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 27,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 15,
          "type": "timeseries",
          "title": "Latency at the API server, p99",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (operation, le) (rate(etcd_request_duration_seconds_bucket{cluster=\"$cluster\", orrery_service=\"apiserver\"}[$__rate_interval])))",
              "legendFormat": "{{operation}}"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 27,
            "w": 8,
            "h": 8
          }
        }
      ]
    }
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: orrery-nodes-board
  labels:
    app.kubernetes.io/part-of: orrery
    grafana_dashboard: "1"
data:
  orrery-nodes.json: |
    {
      "uid": "orrery-nodes",
      "title": "Orrery / Nodes",
      "tags": [
        "orrery"
      ],
      "schemaVersion": 39,
      "editable": false,
      "graphTooltip": 1,
      "refresh": "10s",
      "time": {
        "from": "now-30m",
        "to": "now"
      },
      "links": [
        {
          "type": "dashboards",
          "title": "Orrery",
          "tags": [
            "orrery"
          ],
          "includeVars": true,
          "keepTime": true
        }
      ],
      "templating": {
        "list": [
          {
            "name": "datasource",
            "label": "Data source",
            "type": "datasource",
            "query": "prometheus",
            "refresh": 1
          },
          {
            "name": "cluster",
            "label": "Cluster",
            "type": "query",
            "datasource": {
              "type": "prometheus",
              "uid": "$datasource"
            },
            "query": "label_values(up{orrery_service!=\"\"}, cluster)",
            "refresh": 2,
            "sort": 1
          }
        ]
      },
      "panels": [
        {
          "id": 1,
          "type": "row",
          "title": "Nodes",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 0,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 2,
          "type": "stat",
          "title": "Running",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "colorMode": "none",
            "textMode": "value_and_name",
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(max by (node) (up{cluster=\"$cluster\", orrery_service=\"kubelet\"}))",
              "legendFormat": "kubelets"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(kubelet_running_pods{cluster=\"$cluster\", orrery_service=\"kubelet\"})",
              "legendFormat": "pods"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum(kubelet_running_containers{cluster=\"$cluster\", orrery_service=\"kubelet\", container_state=\"running\"})",
              "legendFormat": "containers"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 1,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 3,
          "type": "timeseries",
          "title": "CPU, share of the node",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "topk(20, sum by (node) (rate(node_cpu_usage_seconds_total{cluster=\"$cluster\", orrery_service=\"kubelet\"}[$__rate_interval])) / max by (node) (machine_cpu_cores{cluster=\"$cluster\", orrery_service=\"kubelet\"}))",
              "legendFormat": "{{node}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 1,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 4,
          "type": "timeseries",
          "title": "Memory working set",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "topk(20, node_memory_working_set_bytes{cluster=\"$cluster\", orrery_service=\"kubelet\"})",
              "legendFormat": "{{node}}"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 1,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 5,
          "type": "row",
          "title": "Pods",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 9,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 6,
          "type": "timeseries",
          "title": "By node",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "topk(20, kubelet_running_pods{cluster=\"$cluster\", orrery_service=\"kubelet\"})",
              "legendFormat": "{{node}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 10,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 7,
          "type": "timeseries",
          "title": "Most CPU, in cores",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "topk(10, sum by (namespace, pod) (rate(pod_cpu_usage_seconds_total{cluster=\"$cluster\", orrery_service=\"kubelet\"}[$__rate_interval])))",
              "legendFormat": "{{namespace}}/{{pod}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 10,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 8,
          "type": "timeseries",
          "title": "Containers with the most memory",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "topk(10, container_memory_working_set_bytes{cluster=\"$cluster\", orrery_service=\"kubelet\", image!=\"\"})",
              "legendFormat": "{{namespace}}/{{pod}} {{container}}"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 10,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 9,
          "type": "row",
          "title": "Kubelet",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 18,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 10,
          "type": "timeseries",
          "title": "Pod start",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.5, sum by (le) (rate(kubelet_pod_start_duration_seconds_bucket{cluster=\"$cluster\", orrery_service=\"kubelet\"}[$__rate_interval])))",
              "legendFormat": "p50"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (le) (rate(kubelet_pod_start_duration_seconds_bucket{cluster=\"$cluster\", orrery_service=\"kubelet\"}[$__rate_interval])))",
              "legendFormat": "p99"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 19,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 11,
          "type": "timeseries",
          "title": "Pod sync, p99",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (operation_type, le) (rate(kubelet_pod_worker_duration_seconds_bucket{cluster=\"$cluster\", orrery_service=\"kubelet\"}[$__rate_interval])))",
              "legendFormat": "{{operation_type}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 19,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 12,
          "type": "timeseries",
          "title": "Starts",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (cluster) (rate(kubelet_started_pods_total{cluster=\"$cluster\", orrery_service=\"kubelet\"}[$__rate_interval]))",
              "legendFormat": "pods"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (cluster) (rate(kubelet_started_pods_errors_total{cluster=\"$cluster\", orrery_service=\"kubelet\"}[$__rate_interval]))",
              "legendFormat": "failed pods"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (cluster) (rate(kubelet_started_containers_total{cluster=\"$cluster\", orrery_service=\"kubelet\"}[$__rate_interval]))",
              "legendFormat": "containers"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 19,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 13,
          "type": "timeseries",
          "title": "CRI calls",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (operation_type) (rate(kubelet_runtime_operations_total{cluster=\"$cluster\", orrery_service=\"kubelet\"}[$__rate_interval]))",
              "legendFormat": "{{operation_type}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 27,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 14,
          "type": "timeseries",
          "title": "CRI latency, p99",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (operation_type, le) (rate(kubelet_runtime_operations_duration_seconds_bucket{cluster=\"$cluster\", orrery_service=\"kubelet\"}[$__rate_interval])))",
              "legendFormat": "{{operation_type}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 27,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 15,
          "type": "timeseries",
          "title": "Volumes",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (state) (volume_manager_total_volumes{cluster=\"$cluster\", orrery_service=\"kubelet\"})",
              "legendFormat": "{{state}}"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 27,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 16,
          "type": "row",
          "title": "Log collector",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 35,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 17,
          "type": "timeseries",
          "title": "Records",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (cluster) (rate(orrery_log_collector_records_read_total{cluster=\"$cluster\", orrery_service=\"log-collector\"}[$__rate_interval]))",
              "legendFormat": "read"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (destination) (rate(orrery_log_collector_records_sent_total{cluster=\"$cluster\", orrery_service=\"log-collector\"}[$__rate_interval]))",
              "legendFormat": "sent to {{destination}}"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (destination) (rate(orrery_log_collector_records_dropped_total{cluster=\"$cluster\", orrery_service=\"log-collector\"}[$__rate_interval]))",
              "legendFormat": "dropped for {{destination}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 36,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 18,
          "type": "timeseries",
          "title": "Backlog in records",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (destination) (orrery_log_collector_backlog_records{cluster=\"$cluster\", orrery_service=\"log-collector\"})",
              "legendFormat": "{{destination}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 36,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 19,
          "type": "timeseries",
          "title": "Buffer",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "topk(20, orrery_log_collector_buffer_bytes{cluster=\"$cluster\", orrery_service=\"log-collector\"})",
              "legendFormat": "{{node}}"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 36,
            "w": 8,
            "h": 8
          }
        }
      ]
    }
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: orrery-experiments-board
  labels:
    app.kubernetes.io/part-of: orrery
    grafana_dashboard: "1"
data:
  orrery-experiments.json: |
    {
      "uid": "orrery-experiments",
      "title": "Orrery / Experiments",
      "tags": [
        "orrery"
      ],
      "schemaVersion": 39,
      "editable": false,
      "graphTooltip": 1,
      "refresh": "10s",
      "time": {
        "from": "now-30m",
        "to": "now"
      },
      "links": [
        {
          "type": "dashboards",
          "title": "Orrery",
          "tags": [
            "orrery"
          ],
          "includeVars": true,
          "keepTime": true
        }
      ],
      "templating": {
        "list": [
          {
            "name": "datasource",
            "label": "Data source",
            "type": "datasource",
            "query": "prometheus",
            "refresh": 1
          },
          {
            "name": "cluster",
            "label": "Cluster",
            "type": "query",
            "datasource": {
              "type": "prometheus",
              "uid": "$datasource"
            },
            "query": "label_values(up{orrery_service!=\"\"}, cluster)",
            "refresh": 2,
            "sort": 1
          }
        ]
      },
      "panels": [
        {
          "id": 1,
          "type": "row",
          "title": "Experiments",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 0,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 2,
          "type": "stat",
          "title": "Runs",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "noValue": "Needs an experiment with a fault"
            },
            "overrides": []
          },
          "options": {
            "colorMode": "none",
            "textMode": "value_and_name",
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "max by (verdict) (orrery_chaos_experiment_runs_total{cluster=\"$cluster\", orrery_service=\"apiserver\"})",
              "legendFormat": "{{verdict}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 1,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 3,
          "type": "timeseries",
          "title": "Phase of the latest run",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "noValue": "Needs an experiment with a fault"
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "max by (experiment, phase) (orrery_chaos_experiment_phase{cluster=\"$cluster\", orrery_service=\"apiserver\"})",
              "legendFormat": "{{experiment}} {{phase}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 1,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 4,
          "type": "timeseries",
          "title": "Probes",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "noValue": "Needs an experiment with a fault"
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "max by (experiment, state) (orrery_chaos_experiment_probes{cluster=\"$cluster\", orrery_service=\"apiserver\"})",
              "legendFormat": "{{experiment}} {{state}}"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 1,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 5,
          "type": "row",
          "title": "Faults",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 9,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 6,
          "type": "timeseries",
          "title": "Active",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "noValue": "Needs an experiment with a fault"
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "orrery_chaos_faults_active{cluster=\"$cluster\", orrery_service!=\"\"}",
              "legendFormat": "{{kind}} on {{instance}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 10,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 7,
          "type": "timeseries",
          "title": "Injected",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "noValue": "Needs an experiment with a fault"
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (kind) (orrery_chaos_faults_total{cluster=\"$cluster\", orrery_service!=\"\"})",
              "legendFormat": "{{kind}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 10,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 8,
          "type": "timeseries",
          "title": "Strikes",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "noValue": "Needs an experiment with a fault"
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (kind) (orrery_chaos_fault_strikes_total{cluster=\"$cluster\", orrery_service!=\"\"})",
              "legendFormat": "{{kind}}"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 10,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 9,
          "type": "row",
          "title": "Effects",
          "collapsed": false,
          "panels": [],
          "gridPos": {
            "x": 0,
            "y": 18,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 10,
          "type": "timeseries",
          "title": "Instances down",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (orrery_service) (1 - max by (orrery_service, instance) (up{cluster=\"$cluster\", orrery_service!=\"\"}))",
              "legendFormat": "{{orrery_service}}"
            }
          ],
          "gridPos": {
            "x": 0,
            "y": 19,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 11,
          "type": "timeseries",
          "title": "API responses that components get",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "sum by (code) (rate(rest_client_requests_total{cluster=\"$cluster\", orrery_service!=\"\"}[$__rate_interval]))",
              "legendFormat": "{{code}}"
            }
          ],
          "gridPos": {
            "x": 8,
            "y": 19,
            "w": 8,
            "h": 8
          }
        },
        {
          "id": 12,
          "type": "timeseries",
          "title": "API latency that components see, p99",
          "datasource": {
            "type": "prometheus",
            "uid": "$datasource"
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "showLegend": true,
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "$datasource"
              },
              "expr": "histogram_quantile(0.99, sum by (orrery_service, le) (rate(rest_client_request_duration_seconds_bucket{cluster=\"$cluster\", orrery_service!=\"\"}[$__rate_interval])))",
              "legendFormat": "{{orrery_service}}"
            }
          ],
          "gridPos": {
            "x": 16,
            "y": 19,
            "w": 8,
            "h": 8
          }
        }
      ]
    }
