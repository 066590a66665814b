#pragma once

// Defines the result of ClusterNode::enrolment() for the layers that may not include cluster/. It is separate from
// cluster_node.h, which many more files include.
#include "cluster/enrolment/enrolment_service.h"
#include "txn/node/cluster_node.h"
