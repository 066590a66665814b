#pragma once

// Precompiled for the planner and the layers above it. List only headers that nearly every batch
// there includes anyway: a change to one of them rebuilds all of these layers.
#include "catalog/catalog.h"
#include "functions/eval_context.h"
#include "parser/ast/expressions.h"
#include "parser/parser.h"
#include "pch/standard.h"
#include "planner/logical/expr.h"
#include "types/vector.h"
