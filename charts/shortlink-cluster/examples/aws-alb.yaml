# SPDX-License-Identifier: Apache-2.0
# Values for an AWS Application Load Balancer. Derived from the documentation of the AWS Load Balancer Controller, and not run on AWS:
# https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/guide/ingress/annotations/
ingress:
  className: alb
  redirect:
    host: go.example.com
    annotations:
      alb.ingress.kubernetes.io/scheme: internet-facing
      alb.ingress.kubernetes.io/target-type: ip
      # The controller finds the certificates for these hosts in AWS Certificate Manager.
      alb.ingress.kubernetes.io/listen-ports: '[{"HTTP": 80}, {"HTTPS": 443}]'
      alb.ingress.kubernetes.io/ssl-redirect: '443'
      alb.ingress.kubernetes.io/healthcheck-path: /~ready?allow=stale
      alb.ingress.kubernetes.io/target-group-attributes: deregistration_delay.timeout_seconds=30
  api:
    host: api.example.com
    # With spec.tls.api: Required, also set backend-protocol and healthcheck-protocol to HTTPS.
    annotations:
      alb.ingress.kubernetes.io/scheme: internal
      alb.ingress.kubernetes.io/target-type: ip
      alb.ingress.kubernetes.io/listen-ports: '[{"HTTPS": 443}]'
      alb.ingress.kubernetes.io/healthcheck-path: /~ready
      alb.ingress.kubernetes.io/target-group-attributes: deregistration_delay.timeout_seconds=30
spec:
  links:
    publicUrl: https://go.example.com
  redirect:
    trustedProxies: [10.0.0.0/20] # the subnets of the load balancer
  limits:
    idleTimeout: 75s
  shutdown:
    lameDuck: 30s
