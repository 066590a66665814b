#pragma once

// Precompiled for `session` and the layers above it.
#include "pch/executor.h"
#include "session/backend/backend.h"
