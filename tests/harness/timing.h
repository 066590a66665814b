#pragma once

// The unit tests, which cannot include the harness, use the same helpers.
#include "../../src/common/timing_for_test.h"  // IWYU pragma: export
