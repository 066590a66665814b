#pragma once

#include "common/result.h"

namespace aerolith {

class Backend;

/// Compares those of the session's database with their tables: XX002.
Status check_inverted_indexes(Backend& session);

}  // namespace aerolith
