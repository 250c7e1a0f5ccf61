# Executors of the pool "default". For another pool, copy this file, and change the name, the label "instance" and --pool.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: belfry-exec
spec:
  replicas: 2
  # An executor has no port to probe. It exits if it cannot work, and this setting then stops the rollout.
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
            # For the secrets of functions, create the Secret belfry-functions, and add this.
            # - --secrets-file=/secrets/secrets.env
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
