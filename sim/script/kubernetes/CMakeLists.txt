# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_sim PRIVATE pods.c)
foreach(name controller kubelet causes findings pods)
    faultline_embed(faultline_sim script_kubernetes_${name}_text ${name}.lua)
endforeach()
