apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raft
  labels: { app: raft }
spec:
  serviceName: raft
  # Changing this number does not change the membership. Follow "Scale" in docs/operations/platforms.md.
  replicas: 3
  # Start the pods in parallel, because a new cluster bootstraps only when all of its nodes are up.
  # A rollout still replaces one pod at a time. It needs no minReadySeconds, which Kubernetes can ignore with Parallel:
  # a pod is ready only once it has caught up with the leader and its vote counts.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: raft }
  template:
    metadata:
      labels: { app: raft }
    spec:
      # The server transfers leadership and closes its log within 8 seconds.
      terminationGracePeriodSeconds: 20
      # The RAFT_* variables that Kubernetes injects for services would be mistaken for server flags.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      # One pod per machine. A spread constraint is not enough: with two machines, it puts a majority on one of them.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: raft }
      # Zones are only a preference, because many clusters have fewer than three. To guarantee that no zone holds a
      # majority, use DoNotSchedule and add `minDomains: 3`. Do this before you install: volumes rarely change zones.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: raft }
      containers:
        - name: raft
          image: raft-server
          # All pods share this template, so the script chooses between --peers and --join. A pod that is not in
          # RAFT_PEERS always joins. After the first start, the guide sets RAFT_JOIN for the other pods too, so that
          # empty volumes cannot bootstrap a second cluster. A volume that bootstrapped this one still needs --peers.
          # During a restore, an empty founder waits until the backup has been copied to its volume.
          command:
            - sh
            - -c
            - |
              case ",$RAFT_PEERS" in *",$RAFT_ID="*) ;; *) export RAFT_JOIN=true; unset RAFT_RESTORE_FROM ;; esac
              if [ -e "$RAFT_DATA/FOUNDED" ]; then export RAFT_JOIN=false; fi
              if [ -n "$RAFT_RESTORE_FROM" ] && [ "$RAFT_JOIN" != true ] && [ ! -e "$RAFT_DATA" ]; then
                echo "waiting for the backup $RAFT_RESTORE_FROM" >&2
                trap 'exit 0' TERM
                until [ -e "$RAFT_RESTORE_FROM" ]; do sleep 1; done
              fi
              exec raft-server "$@"
            - raft-server
          env:
            - name: RAFT_ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            # The initial members. Do not change this list when you scale.
            - name: RAFT_PEERS
              value: raft-0=raft-0.raft:7600,raft-1=raft-1.raft:7600,raft-2=raft-2.raft:7600
            - name: RAFT_LISTEN
              value: 0.0.0.0:7600
            - name: RAFT_ADVERTISE
              value: $(RAFT_ID).raft:7600
            - name: RAFT_HTTP
              value: 0.0.0.0:7700
            - name: RAFT_STORAGE
              value: simplefile
            - name: RAFT_DATA
              value: /data/raft
            # The container needs 1.5 times this many MiB, plus 200.
            - name: RAFT_MAX_MEMORY
              value: '1024'
            - name: RAFT_TLS_CA
              value: /secrets/ca.pem
            - name: RAFT_TLS_CERT
              value: /tls/node.pem
            - name: RAFT_TLS_KEY
              value: /tls/node.key
            - name: RAFT_CLUSTER_TOKEN_FILE
              value: /secrets/cluster.token
            - name: RAFT_AUTH_TOKENS
              value: /secrets/clients
          ports:
            - name: raft
              containerPort: 7600
            - name: http
              containerPort: 7700
          # Reading a large log at startup can take a while. Raise failureThreshold if copying a backup takes over 10 minutes.
          startupProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 5
            timeoutSeconds: 2
          resources:
            requests: { cpu: 500m, memory: 2Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - name: data
              mountPath: /data
            - name: shared
              mountPath: /secrets
              readOnly: true
            # The container sees only its own certificate and key, although the kubelet fetches the whole secret.
            - name: nodes
              mountPath: /tls/node.pem
              subPathExpr: node-$(RAFT_ID).pem
              readOnly: true
            - name: nodes
              mountPath: /tls/node.key
              subPathExpr: node-$(RAFT_ID).key
              readOnly: true
      volumes:
        - name: shared
          secret:
            secretName: raft-shared
            defaultMode: 0440
        - name: nodes
          secret:
            secretName: raft-nodes
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
