#pragma once

// Precompiled for `functions`, `extensions` and `catalog`.
#include "common/stop_point.h"
#include "functions/registry.h"
#include "functions/spec.h"
#include "functions/text/text_functions.h"
#include "pch/standard.h"
#include "types/array/array.h"
#include "types/json/jsonb.h"
#include "types/text/database_encoding.h"
#include "types/user_defined/user_defined_type.h"
