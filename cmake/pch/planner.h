#pragma once

// Precompiled for `planner` and `wire`.
#include "catalog/catalog.h"
#include "parser/ast/dml.h"
#include "parser/parser.h"
#include "pch/functions.h"
#include "planner/bind/binder.h"
#include "planner/bind/context/bind_context.h"
#include "planner/logical/make.h"
#include "planner/physical/path.h"
