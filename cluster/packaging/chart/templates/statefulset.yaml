# The peers. The pod whose QDRANT_BOOTSTRAP is its own QDRANT_URI founds the cluster.
{{- include "vecext.checkStorage" . }}
{{- $probe := ternary "HTTPS" "HTTP" (dig "service" "enable_tls" false .Values.config) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "vecext.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.peers }}
  serviceName: {{ .Release.Name }}-peers
  # After a full stop the peers need each other for a majority.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "vecext.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "vecext.labels" . | nindent 8 }}
      annotations:
        checksum/config: {{ toYaml .Values.config | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 120
      securityContext: {{ include "vecext.podSecurityContext" . }}
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      topologySpreadConstraints:
        {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
        - maxSkew: 1
          topologyKey: {{ . }}
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "vecext.labels" $ | nindent 14 }}
        {{- end }}
      containers:
        - name: vecextd
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          workingDir: /var/lib/vecextd
          command:
            - sh
            - -c
            - |
              {{- if .Values.upgradePostgres }}
              # A new volume has nothing to upgrade. An interrupted upgrade may have moved "data" away.
              database=$QDRANT__STORAGE__STORAGE_PATH/postgres
              if [ -e "$database/data" ] || [ -e "$database/upgrade" ]; then
                /usr/bin/vecextd --config-path /etc/vecextd/config.yaml --upgrade-postgres || exit
              fi
              {{- end }}
              if [ -e "/etc/vecextd/reinit-$POD_NAME" ]; then set -- --reinit; fi
              exec /usr/bin/vecextd --config-path /etc/vecextd/config.yaml "$@"
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - {name: QDRANT__CLUSTER__ENABLED, value: "true"}
            - {name: QDRANT_URI, value: {{ include "vecext.address" (list . "$(POD_NAME)") | quote }}}
            - name: QDRANT_BOOTSTRAP
              valueFrom:
                configMapKeyRef: {name: {{ .Release.Name }}, key: bootstrap}
            - name: VECEXT__CLUSTER__PEERS
              valueFrom:
                configMapKeyRef: {name: {{ .Release.Name }}, key: peers}
            {{- with .Values.zoneLabel }}
            - name: VECEXT__CLUSTER__ZONE
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['{{ . }}']"}
            {{- end }}
            # Below the volume's root, which belongs to the user root.
            - {name: QDRANT__STORAGE__STORAGE_PATH, value: /var/lib/vecextd/storage/peer}
            {{- if not (dig "storage" "snapshots_path" "" .Values.config) }}
            - {name: QDRANT__STORAGE__SNAPSHOTS_PATH, value: /var/lib/vecextd/storage/snapshots}
            {{- end }}
            {{- with .Values.apiKeySecret }}
            - name: QDRANT__SERVICE__API_KEY
              valueFrom:
                secretKeyRef: {name: {{ quote . }}, key: api-key}
            {{- end }}
            {{- with .Values.sqlPasswordSecret }}
            - {name: VECEXT__POSTGRES__LISTEN_HOST, value: 0.0.0.0}
            - name: VECEXT__POSTGRES__PASSWORD
              valueFrom:
                secretKeyRef: {name: {{ quote . }}, key: password}
            {{- end }}
            {{- if .Values.peerTlsSecret }}
            - {name: QDRANT__CLUSTER__P2P__ENABLE_TLS, value: "true"}
            - {name: QDRANT__TLS__CERT, value: /etc/vecextd-tls/tls.crt}
            - {name: QDRANT__TLS__KEY, value: /etc/vecextd-tls/tls.key}
            - {name: QDRANT__TLS__CA_CERT, value: /etc/vecextd-tls/ca.crt}
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: http, containerPort: 6333}
            - {name: grpc, containerPort: 6334}
            - {name: p2p, containerPort: 6335}
            {{- if .Values.sqlPasswordSecret }}
            - {name: sql, containerPort: 5432}
            {{- end }}
          # Crash recovery runs before the port opens. It gets an hour.
          startupProbe:
            httpGet: {path: /livez, port: http, scheme: {{ $probe }}}
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /livez, port: http, scheme: {{ $probe }}}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: {{ $probe }}}
            periodSeconds: 5
            timeoutSeconds: 5
          # The service needs a moment to stop sending connections to a pod that ends.
          lifecycle:
            preStop:
              exec: {command: [sleep, "3"]}
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            readOnlyRootFilesystem: {{ .Values.readOnlyRootFilesystem | default false }}
          volumeMounts:
            - {name: storage, mountPath: /var/lib/vecextd/storage}
            - {name: config, mountPath: /etc/vecextd, readOnly: true}
            - {name: shm, mountPath: /dev/shm}
            {{- if .Values.peerTlsSecret }}
            - {name: tls, mountPath: /etc/vecextd-tls, readOnly: true}
            {{- end }}
      volumes:
        - name: config
          configMap: {name: {{ .Release.Name }}}
        - name: shm
          emptyDir: {medium: Memory, sizeLimit: 256Mi}
        {{- with .Values.peerTlsSecret }}
        - name: tls
          secret: {secretName: {{ quote . }}}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: storage
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
