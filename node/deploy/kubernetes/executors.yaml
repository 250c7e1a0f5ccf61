# Executors of the pool "default". For another pool, copy this file, and change the name, the label "instance" and --pool.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: belfry-exec
spec:
  replicas: 2
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: belfry
      app.kubernetes.io/component: executor
      app.kubernetes.io/instance: default
  template:
    metadata:
      labels:
        app.kubernetes.io/name: belfry
        app.kubernetes.io/component: executor
        app.kubernetes.io/instance: default
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # 30 seconds more than --grace.
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: belfry
          image: belfry
          args:
            - exec
            - --nats=tls://belfry:4222
            - --credentials=/keys/executors.key
            - --pool=default
            # The default counts the processors of the whole machine. Long runs add slots while memory is free.
            - --base-slots=4
            - --grace=60s
            - --health-addr=:8430
            # For the secrets of functions, create the Secret belfry-functions, and add this.
            # Keep settings out of it: they belong in stored variables, or in an --env-file from a ConfigMap.
            # - --secrets-file=/secrets/secrets.env
          ports:
            - {name: health, containerPort: 8430}
          # /healthz answers from the start, also without nodes, so a restart hits only a process that hangs.
          livenessProbe:
            httpGet: {port: health, path: /healthz}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 12
          # A rollout stops an old executor only when a new one can take runs.
          readinessProbe:
            httpGet: {port: health, path: /readyz}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          resources:
            # 512Mi for each base slot, and 1Gi for the executor, idle workers and its reserve.
            # The executor reads the limit, and stops its largest run before the kernel kills the container.
            requests: {cpu: 500m, memory: 3Gi}
            limits: {memory: 3Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: keys, mountPath: /keys, readOnly: true}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: packages, mountPath: /var/cache/belfry}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: keys
          secret: {secretName: belfry-executors, defaultMode: 288} # 0440
        - name: secrets
          secret: {secretName: belfry-functions, optional: true, defaultMode: 288}
        - name: packages
          emptyDir: {}
        - name: tmp
          emptyDir: {}
