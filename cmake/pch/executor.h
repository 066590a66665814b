#pragma once

// Precompiled for the layers from `executor` to `replication`.
#include "ddl/catalog/catalog_view.h"
#include "executor/expression/evaluator.h"
#include "executor/keys/key_table.h"
#include "executor/rows/index_writer.h"
#include "executor/spill/row_spool.h"
#include "pch/planner.h"
#include "pch/txn.h"
#include "planner/physical/plan.h"
