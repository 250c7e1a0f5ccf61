# Three nodes of Belfry. node/manual/kubernetes.md says how to make the Secrets, and how to restore.
#
# The headless Service gives each pod a name under which the others reach it.
apiVersion: v1
kind: Service
metadata:
  name: belfry-nodes
spec:
  clusterIP: None
  # Nodes become ready only after they have found each other.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: belfry
    app.kubernetes.io/component: node
  ports:
    - {name: raft, port: 7420, targetPort: raft}
    - {name: routes, port: 6222, targetPort: routes}
---
# Callers and executors use this Service. It has only the nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: belfry
spec:
  selector:
    app.kubernetes.io/name: belfry
    app.kubernetes.io/component: node
  ports:
    - {name: nats, port: 4222, targetPort: nats}
    - {name: https, port: 8420, targetPort: https}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: belfry
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: belfry
      app.kubernetes.io/component: node
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: belfry
spec:
  serviceName: belfry-nodes
  replicas: 3
  # No node is ready alone, so all must start together. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  # After a restart, the other nodes may need some seconds to learn the pod's new address.
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: belfry
      app.kubernetes.io/component: node
  template:
    metadata:
      labels:
        app.kubernetes.io/name: belfry
        app.kubernetes.io/component: node
    spec:
      automountServiceAccountToken: false
      # Otherwise the Service "belfry" adds variables that begin with BELFRY_.
      enableServiceLinks: false
      # 30 seconds more than --grace.
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: belfry
                    app.kubernetes.io/component: node
      containers:
        - name: belfry
          image: belfry
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # For "belfry login" within the pod.
            - {name: HOME, value: /tmp}
          args:
            - node
            - --name=$(POD)
            - --replace-lost
            - --data=/data/node
            - --bootstrap-expect=3
            - --join=belfry-0.belfry-nodes:7420,belfry-1.belfry-nodes:7420,belfry-2.belfry-nodes:7420
            - --advertise=$(POD).belfry-nodes.$(NAMESPACE).svc
            - --allowed-host=belfry
            - --allowed-host=belfry.$(NAMESPACE)
            - --allowed-host=belfry.$(NAMESPACE).svc
            - --allowed-host=belfry.$(NAMESPACE).svc.cluster.local
            - --url=https://belfry.$(NAMESPACE).svc:8420
            - --nats-addr=0.0.0.0:4222
            - --http-addr=0.0.0.0:8420
            - --raft-addr=0.0.0.0:7420
            - --cluster-addr=0.0.0.0:6222
            - --cluster-key=/keys/cluster.key
            - --secrets-key=/keys/secrets.key
            - --executors-key=/keys/executors.key
            # Functions run in pods of their own, which never see the cluster key.
            - --no-exec
            # If all pods stop at once, the nodes wait this long for the results of the executors.
            - --grace=60s
            # For the signing secrets of webhooks, create the Secret belfry-hooks, and add this.
            # - --secrets-file=/secrets/secrets.env
            # To restore a backup, add these two. They may stay afterwards.
            # - --restore=/data/restore.tar
            # - --restore-on=belfry-0
          ports:
            - {name: nats, containerPort: 4222}
            - {name: https, containerPort: 8420}
            - {name: raft, containerPort: 7420}
            - {name: routes, containerPort: 6222}
          # A node that waits for its backup opens no port. This leaves an hour to copy the file.
          startupProbe:
            httpGet: {scheme: HTTPS, port: https, path: /healthz}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /healthz}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /readyz}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            requests: {cpu: 250m, memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: keys, mountPath: /keys, readOnly: true}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: keys
          secret: {secretName: belfry-nodes, defaultMode: 288} # 0440
        - name: secrets
          secret: {secretName: belfry-hooks, optional: true, defaultMode: 288}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
