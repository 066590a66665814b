#pragma once

// Precompiled for `txn`, and for the tests of the layers up to it.
#include "cluster/commands/list.h"
#include "cluster/replica/raft_replica.h"
#include "pch/standard.h"
#include "txn/node/cluster_node.h"
#include "txn/transaction_manager.h"
