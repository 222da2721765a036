# SPDX-License-Identifier: Apache-2.0
# Argo CD health checks for ShortLinkCluster, ShortLink and ShortLinkAPIKey. Merge this into the ConfigMap argocd-cm:
#   kubectl -n argocd patch configmap argocd-cm --patch-file deploy/argocd/health.yaml
# The patch replaces `resource.customizations`, so if that key already exists, add the entry by hand.
data:
  resource.customizations: |
    "shortlink.dev/*":
      health.lua: |
        local status = obj.status or {}
        local conditions = {}
        for _, condition in ipairs(status.conditions or {}) do
          conditions[condition.type] = condition
        end
        if status.observedGeneration ~= obj.metadata.generation or conditions.Ready == nil then
          return { status = "Progressing", message = "Waiting for the operator" }
        end
        -- The first rule that matches decides: a condition, its status, and the resulting health.
        local rules = {
          { "Suspended", "True", "Suspended" },
          { "Paused", "True", "Suspended" },
          { "Stalled", "True", "Degraded" },
          { "Blocked", "True", "Degraded" },
          -- Each restart of a rollout makes the cluster Degraded for a moment.
          { "Reconciling", "True", "Progressing" },
          { "Degraded", "True", "Degraded" },
          { "Progressing", "True", "Progressing" },
          { "DomainsSynced", "False", "Degraded" },
          { "DomainsSynced", "Unknown", "Progressing" },
          { "Ready", "True", "Healthy" },
        }
        for _, rule in ipairs(rules) do
          local condition = conditions[rule[1]]
          if condition ~= nil and condition.status == rule[2] then
            return { status = rule[3], message = condition.message }
          end
        end
        return { status = "Progressing", message = conditions.Ready.message }
