# SPDX-License-Identifier: Apache-2.0
# Values for an AWS Network Load Balancer that serves short links. Derived from the documentation of the AWS Load Balancer Controller,
# and not run on AWS: https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/guide/service/annotations/
spec:
  links:
    publicUrl: https://go.example.com
  services:
    redirect:
      type: LoadBalancer
      loadBalancerClass: service.k8s.aws/nlb
      tlsOffload: true
      annotations:
        service.beta.kubernetes.io/aws-load-balancer-scheme: internet-facing
        service.beta.kubernetes.io/aws-load-balancer-nlb-target-type: ip
        service.beta.kubernetes.io/aws-load-balancer-attributes: load_balancing.cross_zone.enabled=true
        service.beta.kubernetes.io/aws-load-balancer-ssl-cert: arn:aws:acm:REGION:ACCOUNT:certificate/ID
        service.beta.kubernetes.io/aws-load-balancer-ssl-ports: '443'
        service.beta.kubernetes.io/aws-load-balancer-healthcheck-protocol: HTTP
        service.beta.kubernetes.io/aws-load-balancer-healthcheck-path: /~ready?allow=stale
        # Without preserve_client_ip, all visitors have the address of the load balancer.
        service.beta.kubernetes.io/aws-load-balancer-target-group-attributes: preserve_client_ip.enabled=true,deregistration_delay.timeout_seconds=60
  shutdown:
    lameDuck: 60s
