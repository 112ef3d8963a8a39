# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_sim PRIVATE pods.c)
faultline_embed_lua(kubernetes controller kubelet causes findings pods)
