{{- $name := include "shortlink-cluster.name" . }}
{{- $requiresTls := include "shortlink-cluster.needsTls" .Values.spec }}
{{- $image := include "shortlink-cluster.testImage" . }}
{{- $usual := regexMatch "^shortlink/node([:@]|$)" $image | ternary "Never" "IfNotPresent" }}
{{- $policy := .Values.test.pullPolicy | default .Values.spec.imagePullPolicy | default $usual }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: {{ .Chart.Name }}-test
    app.kubernetes.io/instance: {{ .Release.Name | quote }}
    {{- if not .Values.test.image }}
    {{- /* The operator selects the pod by these labels and sets its image to the node image. */}}
    app.kubernetes.io/component: test
    shortlink.dev/cluster: {{ $name | quote }}
    {{- end }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  restartPolicy: Never
  {{- with .Values.spec.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- if and (eq $policy "Never") (not .Values.test.image) }}
  {{- /* Run on a machine that hosts a node, because it already has the image. */}}
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              app.kubernetes.io/component: node
              shortlink.dev/cluster: {{ $name | quote }}
  {{- with dig "scheduling" "tolerations" list .Values.spec }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  securityContext:
    runAsNonRoot: true
    {{- if ne (default "Image" .Values.spec.userIDs) "Namespace" }}
    runAsUser: 1000
    runAsGroup: 1000
    {{- end }}
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: check
      image: {{ $image | quote }}
      imagePullPolicy: {{ $policy }}
      command: [node, --input-type=module, -e]
      args:
        - |
          {{- .Files.Get "files/check.mjs" | trim | nindent 10 }}
      env:
        - name: SHORTLINK_API
          {{- if $requiresTls }}
          value: https://{{ $name }}-0.{{ $name }}-nodes.{{ .Release.Namespace }}.svc:8085
        - name: NODE_EXTRA_CA_CERTS
          value: /ca/ca.crt
          {{- else }}
          value: http://{{ $name }}-api.{{ .Release.Namespace }}.svc
          {{- end }}
        - name: SHORTLINK_TOKEN
          valueFrom:
            secretKeyRef:
              name: {{ include "shortlink-cluster.tokenSecret" . | quote }}
              key: token
        - name: REDIRECT
          value: http://{{ $name }}-redirect.{{ .Release.Namespace }}.svc
        - name: TIMEOUT_SECONDS
          value: {{ .Values.test.timeoutSeconds | quote }}
      resources:
        requests:
          cpu: 10m
          memory: 64Mi
        limits:
          memory: 256Mi
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      {{- if $requiresTls }}
      volumeMounts:
        - name: ca
          mountPath: /ca
          readOnly: true
  volumes:
    - name: ca
      secret:
        secretName: {{ dig "tls" "secretRef" "name" (printf "%s-nodes-tls" $name) .Values.spec | quote }}
        items:
          - key: ca.crt
            path: ca.crt
      {{- end }}
